import ArgumentParser
import EddyEngine
import EddyRun
import EddyStore

struct TestCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "test",
    abstract: "Run a Maelstrom workload against a cluster of processes in real time.",
    discussion: """
      Each node is a process that speaks the Maelstrom protocol on its standard input and output. \
      The exit code is 0 for Valid, 1 for Invalid, 2 for Unknown, 254 for a usage error, and 255 if the run was aborted.

      Every flag of 'maelstrom test' is accepted. --leave-db-running, --logging-json and the SSH flags are ignored.

        eddy test -w broadcast --time-limit 5
        eddy test -w echo --bin ./node --node-count 1 --time-limit 10
        eddy test -w broadcast --bin ./node --nemesis partition -- --node-flag
      """)

  @Option(
    name: .customLong("bin"),
    help: ArgumentHelp(
      """
      The program that each node runs. To mix programs, name the nodes: '--bin n0,n1=./mine --bin \
      n2=./theirs'. (default: eddy-node)
      """, valueName: "path"))
  var bins: [String] = []

  @OptionGroup var flags: RunFlags

  @OptionGroup var logs: LogFlags

  // These flags do nothing, so the help does not list them.
  @OptionGroup(visibility: .hidden) var ignored: IgnoredFlags

  @Option(
    help: ArgumentHelp(
      "The results directory, in which each run gets a subdirectory. (default: store)", valueName: "directory"
    ),
    transform: FlagValue.path)
  var store: String = ResultsDirectory.standard

  @Flag(
    help: """
      Give each node its own host name and IP address, for servers that use sockets. Traffic between the \
      servers passes through Eddy, which adds latency and network partitions. See \
      docs/guides/server-adapter.md.
      """)
  var hosts = false

  @Option(
    help: ArgumentHelp(
      "Set an environment variable for the program, which also inherits yours. Can be repeated.",
      valueName: "name=value"))
  var env: [String] = []

  @Flag(help: ArgumentHelp(PlanOption.noDisk.help)) var noDisk = false

  @OptionGroup var repetition: RepetitionFlags

  @OptionGroup var reports: ReportFlags

  @Argument(
    help: """
      Arguments for the program. Put -- before arguments that begin with a dash. {dir} stands for the node's \
      data directory, which survives a restart.
      """)
  var arguments: [String] = []

  func validate() throws { try ProgramFlags.checkEnvironment(env) }

  func request(arguments words: [String]) throws -> TestRequest {
    var request = TestRequest(try flags.texts().merging(PlanArgument.texts(of: self)) { first, _ in first })
    request.arguments = words
    request.isRealTime = true
    request.nodeArguments = arguments
    request.programs.bins = bins
    request.programs.env = env
    request.givesHosts = hosts
    request.testCount = repetition.testCount
    request.logs = logs.options
    request.store = store
    request.reports = reports.files
    request.writesEDN = flags.edn
    request.ignoredFlags = ignored.names
    return request
  }

  func run() throws {
    try TestEngine.run(request(arguments: typedArguments), observer: Console()).verdict.exitUnlessValid()
  }
}
