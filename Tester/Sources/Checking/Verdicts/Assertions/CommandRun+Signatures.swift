package import EddyHistory

extension CommandRun {
  /// One signature for each test that failed, or else one for the program. Empty if it has not failed.
  package func signatures(named name: String) -> [FailureSignature] {
    guard let failure else { return [] }
    let own: FailureSignature = signature(named: name, failure: failure)
    let failed = FailedTests(output)
    // The exit code is left out, because it may be the number of failed tests.
    var all: [FailureSignature] = FailureSignature.all(of: failed.tests, named: name)
    if all.isEmpty, mayBeScript {
      let printed = FailureMessage(output, isKilled: ending.isBySignal)
      let messages: [String] = ending.exitCode == nil || isKilled ? printed.checks : printed.ofScript
      all = messages.map {
        FailureMessage.explains($0, isKilled: false)
          ? signature(named: name, status: own.status, message: $0) : own
      }
    }
    if failed.isIncomplete { all.append(FailureSignature(name: name, .overflow, FailedTests.overflowNote)) }
    // A failed test does not explain why the runner crashed or hung.
    let hasPanicked: Bool = FailureMessage.isFatalPanic(own.message)
    if all.isEmpty || hasPanicked || ending.exitCode == nil || ending.isBySignal || site?.isSignal == true {
      all.append(own)
    }
    if !hasPanicked, all[0].test != nil, let panic = FailureMessage.fatalPanic(in: output) {
      all.append(signature(named: name, status: own.status, message: panic))
    }
    return all.map { $0 == own ? $0.at(site) : $0 }.uniqued()
  }

  /// A program sends SIGABRT to itself.
  private var isKilled: Bool { ending.isBySignal && ending.exitCode != 134 }

  private func signature(named name: String, failure: String) -> FailureSignature {
    var status: String = ending.exitCode.map { "\($0)" } ?? ""
    var words: String = failure
    if case .crashLoop(let code, _) = ending {
      status = "crash loop \(code)"
      words = "never stayed up, and exited with code \(code)"
    }
    // A known failure may describe a deadlock as a timeout.
    if !deadlock.isEmpty { return FailureSignature(name: name, .output, failure, detail: Self.timeoutWords) }
    // The output of a program that did not end says only how far it had come.
    if status.isEmpty { return FailureSignature(name: name, message: failure) }
    let message: String = self.message ?? ""
    // The line of a failed test says nothing about a crash after it.
    if message.isEmpty || !FailedTests([message]).tests.isEmpty {
      return FailureSignature(name: name, status: status, ending: words)
    }
    guard FailureMessage.explains(message, isKilled: isKilled),
      !ending.isBySignal || !FailureMessage.isResultOfChecks(message)
    else {
      return FailureSignature(name: name, status: status, ending: words, lastLine: message)
    }
    return signature(named: name, status: status, message: message)
  }

  private func signature(named name: String, status: String, message: String) -> FailureSignature {
    // A known failure may identify an exception of PHP by its last line.
    let place: String? = FailureMessage.place(of: message, in: output)
    return FailureSignature(name: name, status: status, .output, message.plainLine, detail: place ?? "")
  }
}
