import EddyHistory
package import EddyTiming
package import EddyVerdicts

/// Where and when a run first went wrong.
package struct FailurePoint {
  package enum Kind: Equatable {
    /// A service, a node or a test command exited.
    case exit(code: Int?, signal: Int?)
    case assertion(id: String)
    /// A client got a wrong answer, or no answer.
    case operation(index: Int)
    /// A node's state broke a rule of Raft.
    case raftState
    /// A timeout, or another failure that no single step of a program caused.
    case other
  }

  package let time: Instant
  /// Nil if the failure concerns no particular node.
  package let node: Int?
  package let kind: Kind
  package let label: String

  var isExit: Bool { if case .exit = kind { true } else { false } }
}

extension Recording {
  /// The broken rule of Raft, or the first failure of an assertion, a test command or a service.
  /// Otherwise, the wrong answer or the end of an aborted run.
  ///
  /// - Parameters:
  ///   - operations: The history entries that show the first anomaly, with the wrong answer first.
  ///   - moment: The moment of the first anomaly.
  package func failurePoint(operations: [Int], moment: Anomaly.Moment? = nil) -> FailurePoint? {
    if let moment, nodes.indices.contains(moment.node) {
      let label = "the Raft state of \(nodes[moment.node])"
      return FailurePoint(time: moment.time, node: moment.node, kind: .raftState, label: label)
    }
    if let mark = recordMarks.first(where: { $0.style == .failed }) {
      return FailurePoint(time: mark.time, node: mark.node, kind: kind(of: mark.entry), label: mark.label)
    }
    if let index = operations.first, history.indices.contains(index) {
      let entry = history[index]
      let end = entry.kind == .invoke ? history.completion(of: entry) ?? entry : entry
      let node = (entry.node ?? history.invocation(of: entry)?.node).flatMap(nodes.firstIndex)
      let label = "\(entry.function.visible(limit: 40)) (operation \(index))"
      return FailurePoint(time: end.time, node: node, kind: .operation(index: index), label: label)
    }
    guard let abortTime else { return nil }
    let reason = (abortReason ?? "the run was aborted").firstUnquotedLine
    let node: Int? = abortCause?.node.flatMap { nodes.firstIndex(of: $0) }
    let exit = FailurePoint.Kind.exit(code: abortCause?.code, signal: abortCause?.signal)
    return FailurePoint(time: abortTime, node: node, kind: exit, label: reason.visible(limit: 200))
  }

  private func kind(of sighting: Anomaly.Sighting) -> FailurePoint.Kind {
    let ending: CommandRun.Ending
    switch sighting {
    case .observation(let index):
      guard case .assertion(let assertion) = testRecord.observations[index].kind else { return .other }
      return .assertion(id: assertion.id)
    case .command(let index): ending = testRecord.commands[index].ending
    case .endedService(let index): ending = testRecord.endedServices[index].ending
    }
    switch ending {
    case .exited(let code): return .exit(code: code, signal: nil)
    case .broken(_, let signal): return .exit(code: nil, signal: signal)
    default: return .other
    }
  }
}
