import EddyHistory
import EddyVerdicts

// Explanations of the anomalies without a cycle.

extension TransactionExplainer {
  /// The anomalies of one kind, except cycles.
  func explain(_ kind: TransactionAnomaly, _ found: DirectAnomalies) -> [Anomaly] {
    let findings = found.findings[kind] ?? []
    return Anomaly.group(kind.name, kind.category, findings, diagnosis(kind, findings.count.grouped)) {
      explain(kind, $0)
    }
    .map { comparedWithMaelstrom($0, kind) }
  }

  /// The anomaly with a remark on Maelstrom's verdict, unless Maelstrom reports it too.
  private func comparedWithMaelstrom(_ anomaly: Anomaly, _ kind: TransactionAnomaly) -> Anomaly {
    switch (kind, index.type) {
    case (.garbageRead, .list):
      anomaly.remarking(
        "Maelstrom's checker stops at an element that was never appended and reports unknown.")
    case (.garbageRead, .register), (.futureRead, .register), (.missedConflict, _),
      (.cycle(.vanishedWrites, _), _), (.cycle(.fracturedRead, _), _):
      anomaly.beyondMaelstrom
    default: anomaly
    }
  }

  private func diagnosis(_ kind: TransactionAnomaly, _ count: String) -> String {
    let isList = index.type == .list
    return switch kind {
    case .garbageRead:
      isList
        ? "Reads returned \(count) elements that no transaction appended."
        : "\(count) reads returned a value that no transaction wrote."
    case .duplicateElements: "\(count) reads returned a list with a duplicate element."
    case .incompatibleOrder:
      "In \(count) cases, the element order in a read contradicts another read of the same key, "
        + "or the order of a transaction's appends."
    case .cyclicVersions: "\(count) groups of values were written in a cyclic order, which is impossible."
    case .futureRead: "\(count) reads returned a value that the same transaction wrote only later."
    case .dirtyUpdate: "In \(count) cases, a transaction appended after an element from a failed transaction."
    case .g1a:
      isList
        ? "Reads returned \(count) elements appended by failed transactions."
        : "\(count) reads returned a value written by a failed transaction."
    case .g1b: "\(count) reads returned an intermediate value, which the writing transaction later overwrote."
    case .lostAppend: "\(count) acknowledged appends are missing from all later reads."
    case .lostUpdate:
      "In \(count) cases, several transactions read the same version of a key and then all wrote that key."
    case .cycle, .session:
      "\(count) transactions saw only some of another transaction's writes."
    case .missedConflict:
      "\(count) transactions wrote a key after another transaction, "
        + "but missed that transaction's write to a different key."
    case .internal: "\(count) transactions read a value that contradicts their own earlier reads or writes."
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
