package import EddyHistory
import EddyTiming
package import EddyVerdicts

/// An explanation of an anomaly from the disks of its run.
struct DiskAccount {
  /// The first one says it all; the others add to it.
  var sentences: [String]
  /// The likely cause, for the top of a report. It begins with the kind of bug.
  var headline: String
  /// The same in a few words; nil if it needs more.
  var brief: String?
  /// Whether it names a change that a disk lost. Otherwise it says that none was.
  var namesChange = true
}

/// Explains anomalies by what losses of power took from the nodes' disks.
struct DiskCauses {
  private let history: History
  private let nodes: [String]
  private let record: DiskRecord
  /// The disks that lost power.
  private let disks: [NodeDisk]
  private var missing: MissingWrites
  private lazy var adds = missing.adds

  /// The anomalies that no lost write explains.
  private static let unrelated: Set<AnomalyCategory> = [.unavailable, .malformed, .dirtyRead]

  /// Nil if no disk lost power. O(events of the disks).
  init?(_ record: DiskRecord, _ history: History, nodes: [String]) {
    disks = NodeDisk.all(in: record, of: nodes).filter { !$0.losses.isEmpty }
    guard !disks.isEmpty else { return nil }
    (self.record, self.history, self.nodes) = (record, history, nodes)
    missing = MissingWrites(history, losses: disks.flatMap(\.losses).map(\.time).sorted())
  }

  /// The account of an example; nil if no loss of power explains it.
  mutating func account(of example: Anomaly.Example, _ category: AnomalyCategory) -> DiskAccount? {
    let cited = example.operations.filter { history.indices.contains($0) && history.outline(of: $0).isClient }
      .map(history.invocationIndex).uniqued()
    guard !cited.isEmpty, !Self.unrelated.contains(category) else { return nil }
    let isSum = category.isAboutSum
    let horizon =
      (isSum || example.value != nil ? [cited[0]] : cited).map(history.span).map { $0.end ?? $0.start }.max()
      ?? .zero
    if isSum { return account(ofSumAt: horizon) }
    if category == .fabricated || category == .duplicated, history[cited[0]].function != "generate" {
      return damage(until: horizon, reader: history[cited[0]].node)
    }
    let writes = missing.find(in: example, cited: cited)
    return writes.lazy.compactMap { [self] in account(of: $0, until: horizon) }.first
      ?? writes.lazy.compactMap { [self] in accountWithoutChange(of: $0, until: horizon) }.first
      ?? damage(until: horizon)
  }

  /// The account of a write of which a disk lost a change.
  private func account(of write: ClientWrite, until horizon: Instant) -> DiskAccount? {
    let found = disks.compactMap { LostWrite.find(write, on: $0, until: horizon) }
    return found.isEmpty ? nil : account(found, until: horizon)
  }

  /// - Parameter found: What each of one or more disks lost of a write.
  private func account(_ found: [LostWrite], until horizon: Instant) -> DiskAccount {
    func rank(_ lost: LostWrite) -> (Int, LostWrite.Link, Int) {
      (lost.isTextLog ? 0 : 1, lost.link, lost.disk.name == lost.write.node ? 1 : 0)
    }
    let main = found.max { rank($0) < rank($1) } ?? found[0]
    let others = found.filter { $0.disk.node != main.disk.node && !$0.isTextLog }
    var sentences = [main.sentence] + main.details(record)
    if !others.isEmpty {
      let places = others.map { lost in
        let file = lost.change.file == main.change.file ? nil : "in \(lost.change.file.quotedFileName)"
        let facts = [file, lost.loss.time == main.loss.time ? nil : "at \(lost.loss.time.seconds)"]
          .compactMap(\.self)
        return lost.disk.name + (facts.isEmpty ? "" : " (\(facts.joined(separator: " ")))")
      }
      let isCertain = others.allSatisfy { $0.link == .value }
      sentences.append("\(places.enumerated(limit: 5)) \(isCertain ? "" : "probably ")lost the data too.")
    }
    if let majority = majority(without: [main] + others, until: horizon) { sentences.insert(majority, at: 1) }
    return DiskAccount(sentences: sentences, headline: main.headline, brief: main.brief)
  }

  /// A counter's adds look alike, so the account names the last one that a loss took, and counts the others.
  private mutating func account(ofSumAt horizon: Instant) -> DiskAccount? {
    let adds = adds
    let times = disks.flatMap(\.losses).filter { $0.time <= horizon }.sorted {
      ($0.count == 0 ? 1 : 0, $0.time) < ($1.count == 0 ? 1 : 0, $1.time)
    }
    .map(\.time).uniqued().prefix(10)
    let last = times.flatMap { time in
      adds[..<adds.partitioningIndex { $0.span.lowerBound > time }].suffix(2 * nodes.count).reversed()
    }
    // A node's own adds say more than what it wrote while another node answered.
    let own = last.filter { add in disks.contains { $0.name == add.node } }
    for add in own + last.filter({ add in !disks.contains { $0.name == add.node } }) {
      let found = disks.compactMap { LostWrite.find(add, on: $0, until: horizon) }
      guard let lost = found.first(where: { $0.disk.name == add.node }) ?? found.first else { continue }
      var account = account(found, until: horizon)
      let made = lost.loss.changes.filter { $0.file == lost.change.file }.map(\.time).sorted()
      let count = adds.count { other in
        let next = made.partitioningIndex { $0 >= other.span.lowerBound }
        return other.number != add.number && next < made.count && made[next] <= other.span.upperBound
      }
      if count > 0 {
        account.sentences.append(
          """
          The power loss also discarded what \(lost.disk.name) wrote to the file during \
          \(count.counted("other acknowledged add")).
          """
        )
      }
      return account
    }
    return own.first.flatMap { accountWithoutChange(of: $0, until: horizon) }
  }

  /// The last file that a loss of power has left with a torn write or a hole.
  ///
  /// - Parameter reader: A node that returned what nobody wrote. Any write that it lost may have left zeros.
  private func damage(until horizon: Instant, reader: String? = nil) -> DiskAccount? {
    let losses = disks.flatMap { disk in
      disk.losses.filter { $0.time <= horizon }.map { (disk: disk, loss: $0) }
    }
    .sorted { ($1.loss.time, $0.disk.node) < ($0.loss.time, $1.disk.node) }
    let files = losses.flatMap { disk, loss in
      FileLoss.all(of: loss).filter { !$0.isTextLog }.map { (disk: disk, loss: loss, file: $0) }
    }
    let found =
      files.first(where: \.file.isDamaged)
      ?? files.first { $0.disk.name == reader && $0.file.changes.contains { $0.kind == .write } }
    guard let (disk, loss, file) = found else { return nil }
    let name = file.file.asFileName
    let sentence =
      """
      On \(disk.name), \(loss.phrase), which may have corrupted `\(name)`. The file lost \(file.what), \
      made \(file.when) (\(file.why)).
      """
    let zeros =
      file.isDamaged
      ? []
      : ["After a power loss, a file can have its new length but contain zeros instead of the written data."]
    return DiskAccount(
      sentences: [sentence] + zeros, headline: "A power loss may have corrupted a file. \(sentence)",
      brief: "\(disk.name) may have a corrupted \(name)", namesChange: false)
  }

  /// The account of a write of which no disk lost a change; nil if nothing follows from that.
  private func accountWithoutChange(of write: ClientWrite, until horizon: Instant) -> DiskAccount? {
    let candidates = disks.compactMap { disk in
      disk.losses.first { $0.time >= write.span.upperBound && $0.time <= horizon }
        .map { UntouchedWrite(write: write, disk: disk, loss: $0) }
    }
    // The value was only in memory if none of them synced anything.
    func rank(_ one: UntouchedWrite) -> (Int, Int) {
      (one.sync != nil ? 2 : one.laterSync != nil ? 1 : 0, one.isOwn ? 1 : 0)
    }
    guard write.isAcknowledged, let found = candidates.max(by: { rank($0) < rank($1) }),
      found.loss.omitted == 0, record.lastDroppedSync.map({ $0 < write.span.lowerBound }) ?? true
    else { return nil }
    guard let sync = found.sync else { return found.inMemory(history.faults, isStrict: record.isStrict) }
    return found.behindHole(sync) ?? damage(until: horizon) ?? found.synced(by: sync)
  }
}

// MARK: - A majority that forgot

extension DiskCauses {
  /// A sentence on a majority without the write, of nodes that lost it and nodes that could not get it; nil if there is none, or
  /// if all nodes lost it.
  private func majority(without lost: [LostWrite], until horizon: Instant) -> String? {
    let (write, loser, time) = (lost[0].write, lost[0].disk.name, lost[0].loss.time)
    let forgetful = lost.map(\.disk.name)
    func parts(_ fault: FaultInterval, _ node: String) -> Bool {
      fault.fault != .dns && fault.record.victims.contains(node)
        || fault.record.links.isolated.contains {
          $0.node == node && $0.unheard.contains(loser) || $0.node == loser && $0.unheard.contains(node)
        }
    }
    let others = nodes.filter { !forgetful.contains($0) }
    let away = others.filter { node in
      node != write.node
        && history.faults.contains {
          $0.start <= write.span.lowerBound && $0.end ?? time >= time && parts($0, node)
        }
    }
    let keepers = others.filter { !away.contains($0) }
    let majority = nodes.filter { !keepers.contains($0) }
    guard !others.isEmpty, 2 * majority.count > nodes.count else { return nil }
    let absence =
      away.isEmpty
      ? "" : "\(away.enumerated(limit: 4)) had been partitioned away or down since before the operation. "
    let cut = history.faults.first { fault in
      fault.start <= horizon && fault.end.map { $0 > time } ?? true && !keepers.isEmpty
        && keepers.allSatisfy { parts(fault, $0) }
    }
    let rest = cut.map {
      """
      \(keepers.enumerated(limit: 4)), which may still have had the data, \
      \(keepers.count == 1 ? "was" : "were") \
      \($0.fault.effect == .links ? "partitioned away" : "stopped") from \($0.start.seconds) to \
      \($0.end?.seconds ?? "the end").
      """
    }
    let conclusion = "\(absence)\(majority.enumerated(limit: 5)) formed a majority without the data."
    return [conclusion, rest].compactMap(\.self).joined(separator: " ")
  }
}

extension Results {
  /// What a disk lost that explains the first anomaly, in a few words; nil if nothing does.
  ///
  /// - Parameter disks: The events, on the history's clock.
  package func briefCause(in disks: DiskRecord, _ history: History, nodes: [String]) -> String? {
    guard clients != nil, let anomaly = anomalies.first, var causes = DiskCauses(disks, history, nodes: nodes)
    else {
      return nil
    }
    let accounts = anomaly.examples.compactMap { causes.account(of: $0, anomaly.category) }
    return (accounts.first(where: \.namesChange) ?? accounts.first)?.brief
  }
}
