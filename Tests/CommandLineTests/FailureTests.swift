import EddyHistory
import EddyNode
import TestThreads
import Testing

/// A run that cannot be carried out ends with 255 and says why in plain words.
@Suite(.threaded) struct FailureTests {
  /// Runs an echo node that breaks in the given way. The run ends when it does, long before the time limit.
  private func broken(_ fault: String, initTimeout: Int = hangLimit) throws -> WorkbenchRun {
    let run = try WorkbenchRun(
      "echo", on: "broken", faults: [fault], "--node-count", "1", "--concurrency", "2", "--rate", "50",
      "--time-limit", "\(hangLimit)", "--init-timeout", "\(initTimeout)", "--quiet")
    #expect(try run.exitCode() == 255)
    #expect(try run.results()["valid?"] == "unknown")
    return run
  }

  @Test func aCrashIsExplainedByExitStatusAndLog() throws {
    let run = try broken("exits")
    #expect(run.errors.contains("node n0 crashed: exit status 3"))
    #expect(run.errors.contains("I am about to exit"))
    #expect(run.errors.contains("node-logs/n0.log"))
    #expect(try run.history().operations.count >= 5, "what happened before is kept")
  }

  @Test func aCrashThatIsReportedLateIsNoClosedStream() throws {
    let errors = try broken("exits_unnoticed").errors
    #expect(errors.contains("node n0 crashed: exit status 3"), "\(errors)")
  }

  @Test func aNodeThatEndsByItselfHasNotCrashed() throws {
    let errors = try broken("ends").errors
    #expect(errors.contains("node n0 exited with code 0 before the run was over."))
    #expect(!errors.contains("crash"))
  }

  @Test func aCrashIsExplainedBySignal() throws {
    #expect(try broken("segfaults").errors.contains("killed by signal 11 (SIGSEGV)"))
  }

  @Test func aKillThatWasNotTheRunsIsExplained() throws {
    let errors = try broken("is_killed").errors
    #expect(errors.contains("killed by signal 9 (SIGKILL), which was not sent by this run"))
  }

  /// What such a node prints under Maelstrom is not read any more, and the run goes on.
  private func odd(_ fault: String) throws -> String {
    let run = try WorkbenchRun(
      "echo", on: "broken", faults: [fault], "--node-count", "1", "--concurrency", "3", "--rate", "50",
      "--time-limit", "2", "--quiet")
    let code = try run.exitCode()
    #expect(code == 0 || code == 2)
    #expect(run.output.contains("stopped reading the output of n0"))
    #expect(run.stored("index.html").contains("stopped reading the output of n0"))
    return run.output
  }

  @Test func garbageOnStandardOutputIsShown() throws {
    let output = try odd("prints_garbage")
    #expect(output.contains("not a message"))
    #expect(output.contains("\n    Hello, I am a debugging aid\n    ^\n"))
    #expect(output.contains("standard error"))
  }

  @Test func aLineBeyondTheCapIsAFailure() throws {
    let errors = try broken("prints_overlong_line").errors
    let length = errors.firstMatch(of: /a line of (\d+) bytes\. The limit is 67108864/).flatMap { Int($0.1) }
    // The line has 65 MiB. It may be noticed before all of it has come.
    #expect((67_108_865...68_157_440).contains(try #require(length)), "\(errors)")
  }

  @Test func aMessageToNobodyIsShown() throws {
    #expect(try odd("writes_to_nobody").contains("sent a message to \"n99\""))
  }

  @Test func aMessageFromNobodyIsShown() throws {
    #expect(try odd("writes_as_nobody").contains("sent a message from \"n98\""))
  }

  @Test(arguments: [("closes_output", "standard output"), ("closes_input", "standard input")])
  func aNodeThatClosesAStreamAndRunsOnIsExplained(fault: String, stream: String) throws {
    #expect(try broken(fault).errors.contains("node n0 closed its \(stream). It is still running"))
  }

  @Test func silenceIsExplained() throws {
    #expect(try broken("is_silent", initTimeout: 1).errors.contains("did not answer \"init\" in time"))
  }

  // jepsen-io/maelstrom issue 59.
  @Test func aForgottenNewlineIsExplained() throws {
    let errors = try broken("forgets_newline", initTimeout: 10).errors
    #expect(errors.contains("does not end with a newline"))
    #expect(errors.contains(#"{"src":"n0","dest":"c0","body":{"type":"init_ok"}}"#))
  }

  @Test func aLineWithoutEndIsExplainedBeforeItEnds() throws {
    #expect(try broken("prints_line_without_end").errors.contains("The limit is 67108864"))
  }

  /// It is found before anything runs.
  @Test func aScriptWithoutItsInterpreterIsExplained() throws {
    let run = try WorkbenchRun("echo", on: "uninterpretable", "--time-limit", "1")
    #expect(try run.exitCode() == 254)
    #expect(run.errors.contains("is a script for /no/such/interpreter, which does not exist"))
  }
}

/// Bad arguments end with 254 before anything runs.
@Suite(.threaded) struct ArgumentTests {
  private static let echo = ["-w", "echo", "--bin", Files.node("echo")]

  @Test(arguments: [
    [],
    ["-w", "echo", "no-flag-of-the-node"],
    ["-w", "no-such-workload", "--bin", Files.node("echo")],
    ["-w", "echo", "--bin", "/no/such/program"],
    ["-w", "echo", "--bin", Files.node("node")],
    echo + ["--no-such-flag"],
    echo + ["--node-count", "0"],
    echo + ["--rate", "fast"],
    echo + ["--time-limit", "-1"],
    echo + ["--nemesis", "earthquake"],
    echo + ["--availability", "2"],
    echo + ["--partitions", ","],
    echo + ["--test-count", "0"],
    echo + ["--nodes", ","],
    echo + ["--nodes", "a,b,a"],
    echo + ["--nodes", "c0"],
    echo + ["--nodes", "lin-kv"],
    echo + ["--nodes", "../a"],
    ["-w", "echo", "--bin", "/tmp"],
  ])
  func badArgumentsAreRejected(_ arguments: [String]) throws {
    let run = try WorkbenchRun(arguments)
    #expect(try run.exitCode() == 254)
    #expect(run.errors.hasPrefix("error: "))
    #expect(run.stored("options.json").isEmpty, "nothing was run")
  }

  @Test func aMissingProgramIsNamed() throws {
    let run = try WorkbenchRun(["-w", "echo", "--bin", "/no/such/program"])
    _ = try run.exitCode()
    #expect(run.errors.contains("there is no program /no/such/program"))
  }

  @Test func aProgramThatIsNotExecutableIsNamed() throws {
    let run = try WorkbenchRun(["-w", "echo", "--bin", Files.node("node")])
    _ = try run.exitCode()
    #expect(run.errors.contains("node.py is not executable"))
  }

  @Test func valuesToChooseFromAreNamed() throws {
    let run = try WorkbenchRun(Self.echo + ["--nemesis", "partition,earthquake"])
    _ = try run.exitCode()
    for fault in Fault.allCases { #expect(run.errors.contains(fault.rawValue)) }
  }

  @Test func helpIsNoError() throws {
    let run = try WorkbenchRun(["--help"])
    #expect(try run.exitCode() == 0)
    #expect(run.output.contains("--node-count"))
  }
}
