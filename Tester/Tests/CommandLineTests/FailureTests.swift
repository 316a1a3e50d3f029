import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// A run that cannot be carried out ends with 255 and says why in plain words.
@Suite(.threaded) struct FailureTests {
  /// Runs an echo node that breaks in the given way. The run ends when it does, long before the time limit.
  private func broken(_ fault: String, initTimeout: Int = hangLimit) throws -> WorkbenchRun {
    let run = try WorkbenchRun(
      "echo", on: "broken", faults: [fault], "--node-count", "1", "--concurrency", "2", "--rate", "50",
      "--time-limit", "\(hangLimit)", "--init-timeout", "\(initTimeout)", "--quiet")
    try expectEqual(run.exitCode(), 255)
    try expectEqual(run.results()["valid?"], "unknown")
    return run
  }

  @Test func aCrashIsExplainedByExitStatusAndLog() throws {
    let run = try broken("exits")
    expectContains(run.errors, "node n0 crashed: exit status 3")
    expectContains(run.errors, "I am about to exit")
    expectContains(run.errors, "node-logs/n0.log")
    try expectAtLeast(run.history().count, 5, "what happened before is kept")
  }

  @Test func aCrashThatIsReportedLateIsNoClosedStream() throws {
    let errors = try broken("exits_unnoticed").errors
    expectContains(errors, "node n0 crashed: exit status 3")
  }

  @Test func aNodeThatEndsByItselfHasNotCrashed() throws {
    let errors = try broken("ends").errors
    expectContains(errors, "node n0 exited with code 0 before the run was over.")
    expectLacks(errors, "crash")
  }

  @Test func aCrashIsExplainedBySignal() throws {
    try expectContains(broken("segfaults").errors, "killed by signal 11 (SIGSEGV)")
  }

  @Test func aKillThatWasNotTheRunsIsExplained() throws {
    let errors = try broken("is_killed").errors
    expectContains(errors, "killed by signal 9 (SIGKILL), which was not sent by this run")
  }

  /// What such a node prints under Maelstrom is not read any more, and the run goes on.
  private func odd(_ fault: String) throws -> String {
    let run = try WorkbenchRun(
      "echo", on: "broken", faults: [fault], "--node-count", "1", "--concurrency", "3", "--rate", "50",
      "--time-limit", "2", "--quiet")
    let code = try run.exitCode()
    expectContains([0, 2], code)
    expectContains(run.output, "stopped reading the output of n0")
    expectContains(run.stored("index.html"), "stopped reading the output of n0")
    return run.output
  }

  @Test func garbageOnStandardOutputIsShown() throws {
    let output = try odd("prints_garbage")
    expectContains(output, "not a message")
    expectContains(output, "\n    Hello, I am a debugging aid\n    ^\n")
    expectContains(output, "standard error")
  }

  @Test func aLineBeyondTheCapIsAFailure() throws {
    let errors = try broken("prints_overlong_line").errors
    let length = errors.firstMatch(of: /a line of (\d+) bytes\. The limit is 67108864/).flatMap { Int($0.1) }
    // The line has 65 MiB. It may be noticed before all of it has come.
    expectContains((67_108_865...68_157_440), try require(length), "\(errors)")
  }

  @Test func aMessageToNobodyIsShown() throws {
    try expectContains(odd("writes_to_nobody"), "sent a message to \"n99\"")
  }

  @Test func aMessageFromNobodyIsShown() throws {
    try expectContains(odd("writes_as_nobody"), "sent a message from \"n98\"")
  }

  @Test(arguments: [("closes_output", "standard output"), ("closes_input", "standard input")])
  func aNodeThatClosesAStreamAndRunsOnIsExplained(fault: String, stream: String) throws {
    try expectContains(broken(fault).errors, "node n0 closed its \(stream). It is still running")
  }

  @Test func silenceIsExplained() throws {
    try expectContains(broken("is_silent", initTimeout: 1).errors, "did not answer \"init\" in time")
  }

  // jepsen-io/maelstrom issue 59.
  @Test func aForgottenNewlineIsExplained() throws {
    let errors = try broken("forgets_newline", initTimeout: 10).errors
    expectContains(errors, "does not end with a newline")
    expectContains(errors, #"{"src":"n0","dest":"c0","body":{"type":"init_ok"}}"#)
  }

  @Test func aLineWithoutEndIsExplainedBeforeItEnds() throws {
    try expectContains(broken("prints_line_without_end").errors, "The limit is 67108864")
  }

  /// It is found before anything runs.
  @Test func aScriptWithoutItsInterpreterIsExplained() throws {
    let run = try WorkbenchRun("echo", on: "uninterpretable", "--time-limit", "1")
    try expectEqual(run.exitCode(), 254)
    expectContains(run.errors, "is a script for /no/such/interpreter, which does not exist")
  }
}

/// Bad arguments end with 254 before anything runs.
@Suite(.threaded) struct ArgumentTests {
  static let echo = ["-w", "echo", "--bin", Files.node("echo")]

  @Test(arguments: [
    [],
    ["-w", "echo", "--bin", "/no/such/program"],
    echo + ["--no-such-flag"],
    echo + ["--node-count", "0"],
    echo + ["--test-count", "0"],
  ])
  func badArgumentsAreRejected(_ arguments: [String]) throws {
    let run = try WorkbenchRun(arguments)
    try expectEqual(run.exitCode(), 254)
    expectPrefix(run.errors, "error: ")
    expectEmpty(run.stored("options.json"), "nothing was run")
  }

  @Test func aMissingProgramIsNamed() throws {
    let run = try WorkbenchRun(["-w", "echo", "--bin", "/no/such/program"])
    _ = try run.exitCode()
    expectContains(run.errors, "there is no program /no/such/program")
  }

  @Test func aProgramThatIsNotExecutableIsNamed() throws {
    let run = try WorkbenchRun(["-w", "echo", "--bin", Files.node("node")])
    _ = try run.exitCode()
    expectContains(run.errors, "node.py is not executable")
  }

  @Test func valuesToChooseFromAreNamed() throws {
    let run = try WorkbenchRun(Self.echo + ["--nemesis", "partition,earthquake"])
    _ = try run.exitCode()
    for fault in Fault.allCases { expectContains(run.errors, fault.rawValue) }
  }

  @Test func helpIsNoError() throws {
    let run = try WorkbenchRun(["--help"])
    try expectEqual(run.exitCode(), 0)
    expectContains(run.output, "--node-count")
  }
}
