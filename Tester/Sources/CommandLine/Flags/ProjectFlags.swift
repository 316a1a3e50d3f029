import ArgumentParser
import EddyCheckers
import EddyEngine

/// The flags of a test whose services a Compose file describes.
final class ProjectFlags: ParsableArguments {
  @OptionGroup var files: ComposeFileFlags

  @Option(
    name: .customLong("suite"),
    help: ArgumentHelp(
      """
      Find bugs with an existing test suite, as in --suite 'pytest' on the host, or --suite 'api: pytest' in \
      a service. Eddy runs it once for each fault, and reports wrong answers and failures to recover.
      """, valueName: "command"))
  var suites: [String] = []

  var suite: String? { suites.first }

  @Flag(help: "List the faults of --suite or the sites of --swarm, and try none.")
  var listFaults: Bool = false

  @Option(
    name: .customLong("suite-fault"),
    help: ArgumentHelp(
      """
      Try this fault of --suite, as a regression test. Can be repeated. With --seeds, it is tried before those seeds.
      """, valueName: "name"),
    transform: { (text: String) throws -> SuiteFaultName in
      if let name = SuiteFaultName(text) { return name }
      throw ValidationError(
        "expected a name such as 'lose-reply api>db SET for PUT /notes'. --list-faults prints them")
    })
  var suiteFaults: [SuiteFaultName] = []

  @Option(
    help: ArgumentHelp(
      """
      Run a test suite that expects faults, given as for --suite. A nonzero exit code fails the test. \
      Without a Compose file, each seed runs the command with another thread schedule.
      """, valueName: "command"))
  var run: [String] = []

  @Option(
    name: .customLong("test"),
    help: ArgumentHelp(
      """
      Test commands for a Compose test. With 'client:test', the service 'client' runs the commands in the \
      directory 'test'. Can be repeated. By default, Eddy looks in each service's /opt/antithesis/test/v1.
      """, valueName: "service:dir"))
  var tests: [String] = []

  @Option(
    help: ArgumentHelp(
      "The test template (a directory of test commands) to run. (default: each seed chooses one)",
      valueName: "name"
    ))
  var template: String?

  @Option(help: ArgumentHelp("End a Compose test when this service exits.", valueName: "service"))
  var until: String?

  @Flag(help: "With --run and no services, do not let the seed choose flags such as --random-schedule.")
  var asGiven: Bool = false

  var options: ProjectOptions {
    var options = ProjectOptions()
    options.files = files.options
    options.suite = suite
    options.suiteFaults = suiteFaults
    options.run = run.first
    options.tests = tests
    options.template = template
    options.until = until
    options.asGiven = asGiven
    return options
  }

  func validate() throws {
    for (flag, values) in [("--run", run), ("--suite", suites)] where values.count > 1 {
      throw ValidationError("\(flag) can be given only once. Join several commands with &&")
    }
    if suite == nil, !suiteFaults.isEmpty { throw ValidationError("--suite-fault requires --suite") }
    if suite != nil, let other = options.testWords.first {
      throw ValidationError("--suite cannot be combined with \(other), because the suite is the whole test")
    }
  }
}
