import EddyCheckers
import EddyHistory
import EddyRun
package import EddyTiming

/// A system call whose result differs from Linux only because Eddy does not simulate it.
package struct RefusedCall {
  /// What shows that it has caused a later failure.
  package enum Sign {
    /// The failure has one of these words. Programs often try such a call, and then fall back to another.
    case errorWords([String])
    case anyFailure
  }

  package let node: Int
  package let clause: String
  private let time: Instant
  private let sign: Sign

  package init(node: Int, time: Instant, clause: String, sign: Sign) {
    (self.node, self.time, self.clause, self.sign) = (node, time, clause, sign)
  }

  fileprivate func explains(_ failed: CommandRun) -> Bool {
    guard failed.node == node, time <= failed.end, failed.ending.exitCode != nil else { return false }
    guard case .errorWords(let words) = sign else { return time >= failed.start }
    // A runner prints its totals last. Other programs may have logged an error that they have handled.
    let lines: [String] = failed.tests.failedTests?.isEmpty == false ? failed.output : [failed.message ?? ""]
    return lines.contains { line in words.contains { line.lowercased().contains($0.lowercased()) } }
  }
}

extension TestRun {
  /// Makes the failures that such calls explain unknown. Call it when the run is over.
  func doubtFailures(after calls: [RefusedCall]) {
    func doubt(_ failed: inout CommandRun) {
      guard failed.pass == nil || options.suite?.fault == nil, failed.failure != nil,
        let call = calls.last(where: { $0.explains(failed) })
      else { return }
      let service: String = options.nodes[failed.node]
      let story: String =
        "a program failed because of a limit of Eddy: \(call.clause). Leave out the tests that need this.\n"
        + failed.explanation(as: failed.title(among: options.nodes))
      failed.suspicion = CommandRun.Finding(
        name: "unsupported-call \(service)", detail: "", story: story, messages: [])
    }
    for index in testRecord.commands.indices { doubt(&testRecord.commands[index]) }
    for index in testRecord.endedServices.indices { doubt(&testRecord.endedServices[index]) }
  }
}
