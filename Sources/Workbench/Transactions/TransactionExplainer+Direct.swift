import EddyHistory
import EddyVerdicts

// Explanations of the anomalies without a cycle.

extension TransactionExplainer {
  /// The anomalies of one kind, except cycles.
  func explain(_ kind: TransactionAnomaly, _ found: DirectAnomalies) -> [Anomaly] {
    let findings = found.findings[kind] ?? []
    return Anomaly.group(kind.name, findings, diagnosis(kind, findings.count.grouped)) { explain(kind, $0) }
      .map { $0.remarking(remark(on: kind)) }
  }

  /// Maelstrom's verdict on an anomaly, in a sentence; nil if it names the anomaly too.
  private func remark(on kind: TransactionAnomaly) -> String? {
    switch (kind, index.type) {
    case (.garbageRead, .list): "Maelstrom's checker stops at such an element, and its verdict is unknown."
    case (.garbageRead, .register), (.futureRead, .register), (.missedConflict, _),
      (.cycle(.vanishedWrites, _), _), (.cycle(.fracturedRead, _), _):
      Self.notInMaelstrom
    default: nil
    }
  }

  static let notInMaelstrom = "Maelstrom does not look for this."

  private func diagnosis(_ kind: TransactionAnomaly, _ count: String) -> String {
    let isList = index.type == .list
    return switch kind {
    case .garbageRead:
      isList
        ? "\(count) elements were read that no transaction appended."
        : "\(count) reads returned a value that no transaction wrote."
    case .duplicateElements: "\(count) reads returned a list with an element more than once."
    case .incompatibleOrder:
      "\(count) times lists of a key contradict each other, or the order in which a transaction appended."
    case .cyclicVersions: "\(count) sets of versions have no order: each precedes itself."
    case .futureRead: "\(count) reads returned a value that the same transaction wrote only later."
    case .dirtyUpdate: "\(count) times a transaction appended to what a failed transaction had left."
    case .g1a:
      isList
        ? "\(count) elements were read that a transaction appended that failed."
        : "\(count) reads returned a value written by a transaction that failed."
    case .g1b: "\(count) reads returned a value that its writer overwrote in the same transaction."
    case .lostAppend: "\(count) acknowledged appends are in no list that was read afterwards."
    case .lostUpdate:
      "\(count) times several transactions read the same version of a key and each wrote that key."
    case .cycle:
      "\(count) transactions saw one write of another transaction and missed another of its writes."
    case .missedConflict:
      "\(count) transactions wrote a key after another transaction, and missed a write of it to another key."
    case .internal: "\(count) transactions read another value than they had read or written before."
    }
  }

  private func explain(_ kind: TransactionAnomaly, _ finding: DirectAnomalies.Finding) -> Anomaly.Example {
    let proof = TransactionProof(self)
    return switch finding {
    case .read(let read): proof.explainRead(kind, read)
    case .list(let read): proof.explainList(kind, read)
    case .lostUpdate(let version, let transactions): proof.explainLostUpdate(version, transactions)
    case .cyclicVersions(let versions): proof.explainCyclicVersions(versions)
    case .duplicate(let duplicate): proof.explainDuplicate(duplicate)
    case .contradiction(let contradiction): proof.explainContradiction(contradiction)
    case .reversal(let earlier, let later): proof.explainReversal(earlier, later)
    case .dirtyUpdate(let aborted, let committed): proof.explainDirtyUpdate(aborted, committed)
    case .lostAppend(let lost): proof.explainLostAppend(lost)
    case .partialView(let view):
      explain(
        kind,
        cycle: [
          Edge(source: view.reader, target: view.writer, reason: .rw(view.read, next: view.written)),
          Edge(source: view.writer, target: view.reader, reason: .wr(view.seen, read: view.seen)),
        ])
    case .missedConflict(let conflict):
      explain(
        kind,
        cycle: [
          Edge(
            source: conflict.transaction, target: conflict.other,
            reason: .rw(conflict.read, next: conflict.missed)),
          Edge(
            source: conflict.other, target: conflict.transaction,
            reason: .ww(conflict.written.other, next: conflict.written.own)),
        ])
    }
  }
}
