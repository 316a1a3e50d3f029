import ArgumentParser
import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine
@testable import EddyEngine

/// Flags and commands as Maelstrom has them, and what is said of a value that none of them takes.
@Suite(.threaded) struct FlagTests {
  private static let echo = ["-w", "echo", "--bin", "/bin/cat"]

  private func parse(_ arguments: [String]) throws -> TestCommand {
    try require(try EddyCommand.parseAsRoot(["test"] + arguments) as? TestCommand)
  }

  /// The long flags that a text names.
  private func flags(in text: Substring) -> Set<Substring> {
    Set(text.matches(of: /--[a-z][a-z-]+/).map(\.output))
  }

  /// The parser would complain about the flags behind it.
  @Test(arguments: [
    (["simulat", "-w", "echo"], "unknown command simulat; did you mean simulate?"),
    (["tset"], "unknown command tset; did you mean test?"),
    (["help", "nosuch"], "unknown command nosuch\n"),
  ])
  func anUnknownCommandIsNamed(arguments: [String], answer: String) throws {
    let result = try eddy(arguments)
    expectEqual(result.code, 254, "\(result.text)")
    expectContains(result.text, answer)
  }

  @Test func theTableOfParityNamesTheFlagsThatThereAre() throws {
    let file = TestPath.root.appending(path: "Tester/Tests/ParityTests/README.md")
    let document = try String(contentsOf: file, encoding: .utf8)
    let sections = document.components(separatedBy: "\n## ")
    let table = try require(sections.first { $0.hasPrefix("Flags\n") })[...]
    let named = flags(in: table)
    let taken = flags(in: EddyCommand.helpMessage(for: TestCommand.self, includeHidden: true)[...])
    let simulated = flags(in: EddyCommand.helpMessage(for: SimulateCommand.self, includeHidden: true)[...])
    expectEqual(named.subtracting(taken).subtracting(simulated), [])
    expectEqual(taken.subtracting(named), ["--help", "--node-flag", "--version"])
    // Rows elsewhere name flags of these commands.
    expectEqual(flags(in: document[...]).subtracting(taken).subtracting(simulated), [])
  }

  @Test(arguments: [
    ["simulate", "-w", "echo"], ["test"] + echo, ["check", "latest"], ["open"], ["diagram", "latest"],
    ["compare", "latest", "latest"],
  ])
  func aStoreWithoutANameIsRefused(arguments: [String]) {
    expectContains(refusal(arguments + ["--store", ""]), "must not be empty")
  }

  @Test(arguments: [
    ("-w broadcast --idle 0", "must be positive"), ("-w broadcast --capacity 0", "must be positive"),
    ("-w broadcast --bandwidth 1000", "such as 10mbit"), ("-w broadcast --bandwidth 1MB", "such as 10mbit"),
    ("-w broadcast --bandwidth 0kbit", "from 1bit"), ("-w broadcast --bandwidth nanbit", "from 1bit"),
    ("-w broadcast --read-only-nodes 5", "must be less than the number of nodes"),
    ("-w echo --read-only-nodes 1", "not supported for the workload echo"),
  ])
  func aLoadThatCannotBeAppliedIsRefused(flags: String, reason: String) {
    expectContains(refusal(["simulate"] + flags.split(separator: " ").map(String.init)), reason)
  }

  @Test func anUnknownFlagWithAValueIsNamed() {
    expectContains(
      refusal(["simulate", "-w", "echo", "--test-counts", "3"]), "Unknown option '--test-counts'")
  }

  /// A command line for one works with the other, but for `--bin`, which Eddy's own nodes do without.
  @Test func simulateTakesEveryFlagOfTest() {
    let taken = flags(in: EddyCommand.helpMessage(for: TestCommand.self, includeHidden: true)[...])
    let simulated = flags(in: EddyCommand.helpMessage(for: SimulateCommand.self, includeHidden: true)[...])
    expectEqual(taken.subtracting(simulated), ["--node-flag"])
  }

  @Test func oneSeedAndARangeOfThemExcludeEachOther() {
    expectContains(
      refusal(["simulate", "-w", "echo", "--seeds", "1..3", "--seed", "4"]),
      "--seed and --seeds cannot be used together")
  }

  /// What is printed of arguments that are refused.
  private func refusal(_ arguments: [String]) -> String {
    do {
      let command = try EddyCommand.parseAsRoot(arguments)
      if command is SimulateCommand || command is TestCommand {
        try TestEngine.check(TestRequest(parsing: arguments, origin: .user))
      }
      return ""
    } catch {
      return EddyCommand.message(for: error)
    }
  }

  private func nodes(_ arguments: [String]) throws -> [String] {
    try parse(Self.echo + arguments).flags.plan().options.nodes
  }

  // Jepsen's `parse-nodes`, and `parse-node-count` of Maelstrom's core.clj.
  @Test func nodesAreNamedAsUnderJepsen() throws {
    let file = TestPath.temporary("nodes-")
    defer { try? FileManager.default.removeItem(at: file) }
    try "f1\nf2\n".write(to: file, atomically: true, encoding: .utf8)
    try expectEqual(nodes([]), ["n1", "n2", "n3", "n4", "n5"])
    try expectEqual(nodes(["-n", "a", "--node", "b"]), ["a", "b"])
    try expectEqual(nodes(["--nodes-file", file.path]), ["f1", "f2"])
    try expectEqual(
      nodes(["-n", "c", "--nodes", "a,b", "--nodes-file", file.path]), ["f1", "f2", "a", "b", "c"])
    try expectEqual(nodes(["-n", "a", "--node-count", "2"]), ["n0", "n1"])
    expectContains(refusal(["test"] + Self.echo + ["-n", "a", "-n", "a"]), "the node name a is given twice")
    expectContains(
      refusal(["test"] + Self.echo + ["--nodes-file", "/none"]), "cannot read /none: No such file")
    expectContains(
      refusal(["test"] + Self.echo + ["--nodes-file", "/dev/null"]), "/dev/null contains no node names")
  }

  @Test(arguments: [
    ["--no-ssh"], ["--username", "root"], ["--password", "root"], ["--ssh-private-key", "key"],
    ["--strict-host-key-checking"], ["--leave-db-running"], ["--logging-json"],
  ])
  func aFlagOfJepsensThatMeansNothingHereIsTakenAndSaysSo(flag: [String]) throws {
    try expectPrefix(
      parse(Self.echo + flag).request(arguments: []).warningOnIgnoredFlags?.line,
      "warning: ignored flags: \(flag[0]).")
    try expectEqual(parse(Self.echo).request(arguments: []).warningOnIgnoredFlags, nil)
  }

  @Test func severalThatDoNothingSaySoInOneLine() throws {
    let remark = try require(
      try parse(Self.echo + ["--no-ssh", "--logging-json"]).request(arguments: []).warningOnIgnoredFlags?.line
    )
    expectPrefix(remark, "warning: ignored flags: --no-ssh, --logging-json.")
  }

  @Test func theProgramsArgumentsNeedNoDashes() throws {
    try expectEqual(parse(["--bin", "/bin/cat", "a", "-w", "echo", "b"]).arguments, ["a", "b"])
    try expectEqual(parse(Self.echo + ["a", "--", "-x", "--", ""]).arguments, ["a", "-x", "--", ""])
  }

  @Test func aRunThatNamesNoWorkloadHasOne() throws {
    try expectEqual(parse(["--bin", "/bin/cat"]).flags.plan().options.workload, WorkloadRegistry.standard)
  }

  @Test(arguments: [
    ("serve", "index.html"), ("demo", "simulate"), ("doc", "README"), ("analyze", "eddy check"),
  ])
  func aCommandOfMaelstromsIsToldWhatToDoInstead(name: String, advice: String) throws {
    let result = try eddy([name, "-w", "echo", "--port", "8080"])
    expectEqual(result.code, 254)
    expectContains(result.text, advice)
  }

  @Test(arguments: [
    (["--rate", "-3"], "must not be negative"), (["--latency", "-1"], "must not be negative"),
    (["--node-count", "0"], "must be positive"), (["--test-count", "-1"], "must be positive"),
    (["--nemesis", "foo"], "must be one of partition, kill"), (["--time-limit", "x"], "must be a number"),
    (["--seed", "1.5"], "must be a whole number"),
  ])
  func aValueThatIsRefusedIsToldWhy(flags: [String], reason: String) {
    let text = refusal(["test"] + Self.echo + flags)
    expectContains(text, "The value '\(flags[1])' is invalid for '\(flags[0])")
    expectContains(text, reason)
  }

  @Test(arguments: [
    (["--windo", "3"], "Unknown option '--windo'"),
    (["--window", "-3"], "--window must be from 0 to 3600000 milliseconds"),
    (["--window", "x"], "The value 'x' is invalid for '--window <ms>'"),
    (["--ack", "--window", "3"], "Missing value for '--ack <when>'"),
  ])
  func theNodesOwnFlagsSayWhatIsWrong(flags: [String], reason: String) {
    expectContains(
      refusal(["simulate", "-w", "broadcast", "--"] + flags), "flags for the built-in nodes: \(reason)")
  }

  @Test(
    .needsPtrace,
    arguments: [
      (["--verify"], "--verify applies only to programs. Specify a program with --bin"),
      (["--env", "A=1"], "--env applies only to programs"),
      (["--random-schedule"], "--random-schedule applies only to programs"),
      (["--switch-at-locks"], "--switch-at-locks applies only to programs"),
      (["--thread-priorities"], "--thread-priorities applies only to programs"),
      (
        ["--bin", "/bin/cat", "--random-schedule", "--thread-priorities"],
        "--random-schedule and --thread-priorities cannot be used together"
      ),
      (["--clock-jump", "5"], "built-in nodes do not read the wall clock"),
      (["--bin", "/bin/cat", "--date", "-1"], "--date must be from 0"),
      (["--bin", "/no/such/program"], "there is no program /no/such/program"),
      (["--bin", "/etc/passwd"], "is not executable"),
    ])
  func flagsOfProgramsInVirtualTimeSayWhatIsWrong(flags: [String], reason: String) {
    let text = refusal(["simulate", "-w", "broadcast"] + flags)
    expectContains(text, reason)
  }

  @Test func inASwarmWhatFlagsSayIsNotDrawn() throws {
    let words = ["-w", "broadcast", "--swarm", "--node-count", "4", "--latency", "7", "--nemesis", "kill"]
    let planner = try Planner(simulating: words)
    for seed in 1...5 as ClosedRange<UInt64> {
      let plan = try planner.plan(seed: seed)
      expectEqual(plan.options.nodes.count, 4)
      expectEqual(plan.options.concurrency % 4, 0)
      expectEqual(plan.options.latency.mean, 7)
      expectEqual(plan.options.faults, [.kill])
    }
  }

  @Test(arguments: ["test", "simulate", "diagram", "challenges"])
  func helpExplainsEveryFlagInWords(command: String) throws {
    let help = try eddy([command, "--help-hidden"]).text
    expectContains(help, "Usage: eddy \(command)", "this is the help of another command")
    expectLacks(help, "\(Int.max)")
    expectLacks(help, "- \n")
    expectEach(help.split(separator: "\n")) { $0.count <= 80 }
    // A flag with nothing behind it and nothing below it.
    #expect(!help.contains(/\n  --?[^\s,]+(, --\S+)?( <\S+>)?\n  \S/))
  }
}
