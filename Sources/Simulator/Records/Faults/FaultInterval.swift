package import EddyTiming

/// A fault from its start to its end, from the entries of the nemesis in a history.
package struct FaultInterval: Sendable {
  package fileprivate(set) var record: FaultRecord
  package let start: Instant
  /// The end; nil if the fault was in force when the history ended.
  package fileprivate(set) var end: Instant?

  package var fault: Fault { record.fault }

  package func overlaps(_ window: ClosedRange<Instant>) -> Bool {
    start <= window.upperBound && (end.map { $0 >= window.lowerBound } ?? true)
  }
}

extension History {
  /// All faults, in the order of their starts. O(length of the history) for the first call.
  package var faults: [FaultInterval] { faultCache.faults(of: self) }

  /// All faults of a codec, in the order of their starts. O(length of the history).
  package func faults(_ codec: FaultCodec) -> [FaultInterval] {
    var intervals: [FaultInterval] = []
    var open: [Fault: [Int]] = [:]
    var calls: [Int: (text: String, isEntering: Bool)] = [:]
    for entry in entries(where: { !$0.isClient }) {
      switch codec.decode(entry) {
      case .start(let record):
        let fault = record.fault
        if let index = open[fault]?.last, intervals[index].record.absorb(record) { continue }
        // A fault replaces those in force that exclude it.
        open[fault]?.removeAll { index in
          guard record.excludes(intervals[index].record) else { return false }
          intervals[index].end = entry.time
          return true
        }
        open[fault, default: []].append(intervals.count)
        intervals.append(FaultInterval(record: record, start: entry.time))
      case .stop(let fault, let value):
        // Of several in force, the entry's value names the one that ends; else all do.
        let isByTest = FaultCodec.isByTest(entry)
        let ending = open[fault, default: []].filter { intervals[$0].record.isByTest == isByTest }
        let named = ending.filter { value != nil && intervals[$0].record.value == value }
        let ended = named.isEmpty ? ending : named
        for index in ended { intervals[index].end = entry.time }
        open[fault]?.removeAll { ended.contains($0) }
      case nil:
        if let call = FaultCodec.call(of: entry) { calls[intervals.count] = call }
        if let signal = StopSignal(entry), let index = open[.stop]?.last {
          intervals[index].record.signals.append(signal)
        }
        guard let lookup = SlowLookup(entry) else { continue }
        for index in open[.dns] ?? [] where intervals[index].record.victims.contains(lookup.node) {
          intervals[index].record.lookups.append(lookup)
        }
      }
    }
    for index in intervals.indices {
      intervals[index].record.call = calls[index]?.text
      intervals[index].record.isEntering = calls[index]?.isEntering == true
    }
    return intervals
  }
}
