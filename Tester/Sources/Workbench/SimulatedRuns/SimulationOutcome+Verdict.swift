package import EddyCheckers
import EddyHistory
package import EddyRun
import EddyTiming

extension SimulationOutcome {
  /// - Parameters:
  ///   - known: The entries for known failures.
  ///   - abortReason: The text of an abort in reports; by default its description.
  package func verdict(known: [String] = [], abortReason: String? = nil) -> RunVerdict {
    let abort: RunVerdict.Abort? = failure.map {
      RunVerdict.Abort(
        signature(ofAbort: $0), reason: abortReason ?? "\($0)", node: $0.node,
        isDecisive: decisiveFailure != nil)
    }
    let hidden = HiddenChecks(
      in: run.testRecord, nodes: plan.options.nodes, testServices: testServices, known: known)
    return RunVerdict(
      results, abort.map { .aborted($0) } ?? driverEnding, known: known, hiddenChecks: hidden.items)
  }

  /// The distinct failures, including an abort.
  package var signatures: [FailureSignature] { verdict().newFailures }

  /// The failures of the ``symptom``, without those that only accompany an abort or a broken Raft rule.
  package var decisiveSignatures: [FailureSignature] {
    let all: [FailureSignature] = signatures
    return (symptom?.names ?? []).flatMap { (name: String) -> [FailureSignature] in
      let own: [FailureSignature] = all.filter { $0.name == name }
      return own.isEmpty ? [FailureSignature(name: name)] : own
    }
  }

  package var abortSignature: FailureSignature? { failure.map(signature(ofAbort:)) }

  private func signature(ofAbort failure: RunFailure) -> FailureSignature {
    signatureWithoutSite(ofAbort: failure).at(failure.site)
  }

  private func signatureWithoutSite(ofAbort failure: RunFailure) -> FailureSignature {
    let name: String = failure.cause.kind
    if case .notStarted = failure.cause {
      return FailureSignature(name: name, message: failure.description.firstUnquotedLine)
    }
    guard case .crashed(let status) = failure.cause else { return FailureSignature(name: name) }
    guard let ending = failure.ending else {
      return FailureSignature(name: name, message: status.onOneLine)
    }
    let node: Int? = plan.options.nodes.firstIndex(of: failure.node)
    let message: String = OutputExcerpt.lastWords(
      in: log.filter { $0.node == node }, before: ending, at: run.now)
    if message.isEmpty { return FailureSignature(name: name, status: status, ending: status) }
    return FailureSignature(name: name, status: status, message: message)
  }

  /// The failure that ended the run, unless a broken Raft rule came first and gives the run its verdict.
  package var decisiveFailure: RunFailure? { results.brokenRaftRule == nil ? failure : nil }

  /// Why the verdict is unknown, in a sentence or two; nil for every other outcome.
  package var doubt: String? { verdict().gap?.text }
}

extension TestRun {
  /// Whether a node's program could not be started.
  package var hasNotStarted: Bool { if case .notStarted? = failure?.cause { true } else { false } }
}
