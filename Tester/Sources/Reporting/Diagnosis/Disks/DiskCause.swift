package import EddyHistory
import EddyTiming
package import EddyVerdicts

/// What the writes that power losses discarded have to do with a failure.
///
/// Every database with a write-ahead log has unsynced files. So a file is accused only if the failure disappears in a rerun
/// that keeps it, or if no rerun decides and one of its discarded writes contains the lost value. After a single power loss,
/// reruns narrow that down to one change.
final class DiskCause {
  private(set) var culprit: LostFile?
  /// Whether a rerun has identified the culprit.
  private(set) var isConfirmed: Bool = false
  /// The change without whose loss the failure disappears, if all earlier changes are kept.
  private(set) var decidingChange: LostChange?
  /// What the reruns have shown.
  private(set) var findings: [String] = []

  fileprivate var files: [LostFile]
  private let start: Instant
  /// Whether all nodes run one program, so that a file needs the same fix on each.
  private let isCluster: Bool

  /// - Parameter span: The time of the power losses in question.
  init(
    _ record: DiskRecord, of nodes: [String], isCluster: Bool, during span: ClosedRange<Instant>,
    values: [LostValue],
    _ output: OutputHints = OutputHints()
  ) {
    files = LostFile.all(in: record, of: nodes, during: span, seeking: values, output)
    (start, self.isCluster) = (span.lowerBound, isCluster)
    // Only a history says that the value was acknowledged.
    culprit = files.first { $0.changeWithValue != nil && (isCluster || $0.isNeglected) }
  }

  /// Reruns a failing variant with some files kept.
  ///
  /// - Parameter deciding: The faults that the failure needs, which tell which of the losses of a file matters.
  func examine(_ failing: RunVariant, _ search: CauseSearch, deciding: [FaultInterval]) {
    guard !files.isEmpty else { return }
    let groups: [[String]: [LostFile]] = Dictionary(grouping: files, by: identity)
    let candidates: [[LostFile]] = files.map(identity).uniqued().compactMap { groups[$0] }
    func variant(_ kept: [Int]) -> RunVariant {
      keeping(kept.sorted().flatMap { candidates[$0] }, in: failing)
    }
    func isCured(_ kept: [Int], next: [[Int]] = []) -> Bool? {
      search.isCured(by: variant(kept), next: next.map(variant))
    }
    func accuse(_ suspects: [LostFile]) {
      let own: LostFile? = suspects.first { lost in
        deciding.contains { $0.start == lost.loss.time && $0.record.victims.contains(lost.disk.name) }
      }
      (culprit, isConfirmed) = (suspects.first { $0.changeWithValue != nil } ?? own ?? suspects[0], true)
    }
    func accuseAlone(_ index: Int) {
      accuse(candidates[index])
      findings = [search.disappearance(in: variant([index]), "keeps the writes to that file")]
    }
    let hasOrder: Bool = onlyLoss?.changes.allSatisfy { $0.number > 0 } == true
    if !hasOrder, culprit != nil, isCured([0]) == true { return accuseAlone(0) }
    let whole: RunVariant = keeping(files, wholeDisks: true, in: failing)
    guard let isNeeded = search.isCured(by: whole) else { return }
    guard isNeeded else {
      (culprit, files) = (nil, [])
      findings = [
        "The failure also occurs in a rerun that keeps the unsynced writes\(search.citation(of: whole))."
      ]
      return
    }
    findings = [search.disappearance(in: whole, "keeps the unsynced writes")]
    if hasOrder, findDecidingChange(in: failing, search) { return }
    var found: Bisection = Bisection(
      Array(candidates.indices), favorite: 0, startsEarly: true, fails: isCured)
    found.minimize(fails: isCured)
    guard !found.deciding.isEmpty, isCured(found.deciding + found.undecided) == true else { return }
    if found.undecided.isEmpty, found.deciding.count == 1 { return accuseAlone(found.deciding[0]) }
    let needed: [Int] = found.deciding.sorted()
    accuse(needed.flatMap { candidates[$0] })
    guard found.undecided.isEmpty else { return }
    let names: String = needed.map { candidates[$0][0].file.file.quotedFileName }.enumerated(limit: 4)
    findings = [search.disappearance(in: variant(needed), "keeps the writes to \(names)")]
  }

  /// Nil if the run has other power losses that have discarded changes.
  private var onlyLoss: NodeDisk.Loss? {
    let isOnly: Bool = files.allSatisfy { $0.disk.name == files[0].disk.name }
    return isOnly && files[0].disk.losses.count(where: { $0.count > 0 }) == 1 ? files[0].loss : nil
  }

  /// Keeps the lost changes from the first one on, and looks for the one with which the failure disappears. Later changes may
  /// hide the damage too, but the program has relied on this one.
  private func findDecidingChange(in failing: RunVariant, _ search: CauseSearch) -> Bool {
    guard let changes = onlyLoss?.changes else { return false }
    func variant(_ index: Int) -> RunVariant {
      var variant: RunVariant = failing
      variant.keptWrites = [KeptWrites(node: files[0].disk.name, lastChange: changes[index].number)]
      return variant
    }
    var (fails, passes): (Int, Int) = (-1, changes.count - 1)
    while passes - fails > 1 {
      let middle: Int = (fails + passes) / 2
      switch search.answer(variant(middle)) {
      case .unknown: return false
      case .passes: passes = middle
      case .same, .other: fails = middle
      }
    }
    // Only a rewrite makes up for a failed fsync.
    guard search.isCured(by: variant(passes)) == true else { return false }
    let change: LostChange = changes[passes]
    (culprit, decidingChange, isConfirmed) = (LostFile(of: change, in: files[0]), change, true)
    findings = [search.disappearance(in: variant(passes), "keeps the changes up to that one")]
    return true
  }

  /// A sentence on the ``decidingChange``, after a space; empty if there is none.
  var remedy: String {
    guard let change = decidingChange else { return "" }
    let name: String = change.file.quotedFileName
    let what: String =
      switch change.kind {
      case .write:
        "the write of \(change.range.count.counted("byte")) at offset \(change.range.lowerBound.grouped) of \(name)"
      case .mappedWrite: "a write to the memory map of \(name)"
      case .resizing: "the new size of \(name)"
      case .creation: "the creation of \(name)"
      case .renaming: "the rename of \(change.formerName?.quotedFileName ?? "a file") to \(name)"
      case .removal: "the deletion of \(name)"
      }
    let call: String =
      change.isOfName
      ? "an fsync of the directory" : "an \(change.kind == .mappedWrite ? "msync" : "fsync") of the file"
    return " It lost \(what), which is durable only after \(call)."
  }

  /// What the culprit lost. Without a culprit, the files that no rerun has cleared.
  var sentences: [String] {
    if let culprit { return culprit.sentences }
    return files.map(\.disk.name).uniqued().prefix(3).map { (node: String) -> String in
      let own: [LostFile] = files.filter { $0.disk.name == node }
      let count: Int = Set(own.map(\.loss.time)).count
      let event: String = count == 1 ? "\(own[0].loss.phrase), which" : "\(count.grouped) power losses"
      let names: [String] = own.map(\.file.file).uniqued().map(\.quotedFileName)
      return "On \(node), \(event) discarded unsynced changes to \(names.enumerated(limit: 3))."
    }
  }

  private func identity(of lost: LostFile) -> [String] { [isCluster ? "" : lost.disk.name, lost.file.file] }

  private func keeping(_ kept: [LostFile], wholeDisks: Bool = false, in failing: RunVariant) -> RunVariant {
    var variant: RunVariant = failing
    variant.keptWrites = kept.map { (lost: LostFile) -> KeptWrites in
      let earlier: Int = lost.disk.losses.count { $0.time < start }
      // In a cluster, the rerun may catch another node with unsynced writes.
      let node: String = isCluster && start == .zero ? KeptWrites.all.node : lost.disk.name
      return KeptWrites(node: node, firstLoss: earlier + 1, file: wholeDisks ? "" : lost.file.file)
    }.uniqued()
    return variant
  }
}

extension Results {
  /// The file that lost the value of the first anomaly; nil if no discarded write contains it.
  ///
  /// - Parameter disks: The events, on the history's clock.
  package func briefCause(in disks: DiskRecord, _ history: History, nodes: [String]) -> String? {
    guard clients != nil, !disks.events.isEmpty, let anomaly = anomalies.first, anomaly.category.missesValues
    else { return nil }
    let values: [LostValue] = anomaly.examples.flatMap { LostValue.all(in: $0, history) }
    let cause: DiskCause = DiskCause(
      disks, of: nodes, isCluster: true, during: .zero...Instant(nanoseconds: .max), values: values)
    guard let culprit = cause.culprit else { return nil }
    // Only reruns can tell which of several files matters.
    let names: [String] = cause.files.filter {
      $0.changeWithValue != nil && $0.disk.name == culprit.disk.name && $0.loss.time == culprit.loss.time
    }
    .map(\.file.file.asFileName)
    return
      "a power loss on \(culprit.disk.name) discarded the value from \(names.uniqued().enumerated(limit: 3))"
  }
}

extension AnomalyCategory {
  /// Whether an operation can show it by missing a write.
  var missesValues: Bool { [.lost, .unread, .duplicated, .stale, .other].contains(self) }
}
