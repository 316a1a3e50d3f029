import EddyEventLoop
import EddyProcess
import EddySweeps
import EddyText

extension TestEngine {
  /// Runs a test in a fork, for a caller that runs several. The observer is called in that fork, and gets any error.
  ///
  /// A run changes its process: after Ctrl-C has skipped the reruns, for example, that process must soon exit.
  package static func runInFork(_ request: TestRequest, observer: any TestObserver) throws -> TestResult {
    let mailbox = try ForkMailbox()
    // The fork leads its own process group, so that it gets a signal to this group only once.
    let child = try ChildProcess(
      standardInput: Descriptor(duplicating: 0), standardOutput: Descriptor(duplicating: 1),
      standardError: Descriptor(duplicating: 2)
    ) {
      Secrets.known = Secrets(ofProcessWith: request.arguments)
      return mailbox.send(reportingTo: observer) { try run(request, observer: observer) }
    }
    let loop = try EventLoop()
    let signals = try loop.onSignals([.interrupt, .terminate, .hangUp]) { child.signal($0) }
    defer { loop.remove(signals) }
    try child.onExit(on: loop) { _ in loop.stop() }
    try loop.run()
    return mailbox.result(TestVerdict(child.exit ?? .unknown))
  }
}

// A fork passes its verdict as its exit code, and the rest of its result as messages.
extension ForkMailbox {
  /// Sends the result of `body`, and returns the exit code. No error may leave a fork, which would go on as its parent.
  func send(reportingTo observer: any TestObserver, _ body: () throws -> TestResult) -> Int32 {
    do {
      let result: TestResult = try body()
      for finding in result.findings { send(.finding(finding)) }
      if let directory = result.directory { send(.stored(directory: directory, command: "")) }
      return UnwrittenFiles.verdict(insteadOf: result.verdict).exitCode
    } catch {
      return observer.reject(error).exitCode
    }
  }

  func result(_ verdict: TestVerdict) -> TestResult {
    var result = TestResult(verdict)
    for message in messages {
      if case .finding(let finding) = message { result.findings.append(finding) }
      if case .stored(let directory, _) = message { result.directory = directory }
    }
    return result
  }
}
