import EddyHistory
import EddyProcess
import EddyVirtualKernel

/// Finds the processes that run tests below a test command or a service's program, and follows their exits.
///
/// Only shells and wrappers may stand between that program and a test. Any other parent may start a test that is meant to fail.
struct TestWatch {
  private static let wrappers: Set<String> = Inspector.shells.union(["make", "timeout", "time", "xargs"])

  private var processes: [Int32: TestProcess] = [:]

  /// - Parameter root: The first process of its command or service.
  mutating func noteExec(of process: VirtualProcess, below root: VirtualProcess) {
    let isTyped: Bool = Self.isStep(process, of: root)
    let directory: String = "/proc/\(process.id)/cwd"
    processes[process.id] = TestProcess(
      arguments: process.arguments, isTyped: isTyped,
      directory: (try? FileSystem.targetOfLink(directory)) ?? "")
    guard processes[process.id] != nil else { return }
    var child: VirtualProcess = process
    while child !== root {
      guard let parent = child.parent, processes[parent.id]?.isRunner != true,
        Self.wrappers.contains(parent.names.first ?? "")
      else { return forget(process) }
      child = parent
    }
  }

  /// Whether the command line itself has started a process, and expects it to pass. With `||`, a step may be optional.
  private static func isStep(_ process: VirtualProcess, of root: VirtualProcess) -> Bool {
    let words: [String] = root.arguments
    guard words.count > 2, words[1] == "-c", !words[2].contains("||") else { return false }
    var parent: VirtualProcess? = process.parent
    // A subshell has the arguments of its shell.
    while let current = parent, current !== root,
      current.arguments == words || ["timeout", "time"].contains(current.names.first)
    {
      parent = current.parent
    }
    return parent === root
  }

  func test(of process: VirtualProcess) -> TestProcess? { processes[process.id] }

  mutating func forget(_ process: VirtualProcess) { processes[process.id] = nil }
}

extension ChildProcess.Exit {
  /// The exit code of a test; nil if another process has ended it, as with a test server in the background.
  var codeOfTest: Int? {
    let code: Int? = CommandRun.Ending(self).exitCode
    // SIGHUP, SIGINT, SIGKILL, SIGPIPE and SIGTERM.
    return [1, 2, 9, 13, 15].contains { 128 + $0 == code } ? nil : code
  }
}

extension IPCMessage {
  init(_ tests: TestOutcome) {
    for text in [tests.failure, tests.openFailure, tests.emptyRun, tests.passes] {
      put(bytes: Array((text ?? "").utf8))
    }
    put((tests.runnerCount, tests.totalsCount))
  }

  mutating func takeTestOutcome() -> TestOutcome {
    var tests = TestOutcome()
    for field in [\TestOutcome.failure, \.openFailure, \.emptyRun, \.passes] {
      if case let text = takeText(), !text.isEmpty { tests[keyPath: field] = text }
    }
    (tests.runnerCount, tests.totalsCount) = take((Int, Int).self)
    return tests
  }
}
