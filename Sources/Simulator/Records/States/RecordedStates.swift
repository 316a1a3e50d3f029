public import EddyTiming

/// The states of a run's nodes after steps that changed them, on the run's clock.
public struct RecordedStates: Sendable {
  /// The states as differences, in the order of time.
  public var records: [StateRecord] = []
  /// The instant from which on nothing is recorded, because of the limit on memory; nil if all is.
  public var end: Instant?

  public init() {}

  /// The records with their times counted from `origin`. O(records).
  public func records(since origin: Instant) -> [StateRecord] {
    records.map { record in
      var record = record
      record.time = Instant(nanoseconds: (record.time - origin).nanoseconds)
      return record
    }
  }

  /// A sentence on what is not recorded, with a time counted from `origin`; nil if all is recorded.
  public func omission(since origin: Instant) -> String? {
    end.map { end in
      let time = Instant(nanoseconds: (end - origin).nanoseconds)
      return
        "Node states are recorded only before \(time). Recording the whole run would take too much memory."
    }
  }

  /// All sentences on what is not recorded, with times counted from `origin`.
  package func omissions(since origin: Instant) -> [String] {
    [sampling(since: origin), omission(since: origin)].compactMap { $0 }
  }

  /// A sentence on the part of the run in which states are not recorded after each step; nil if there is none.
  private func sampling(since origin: Instant) -> String? {
    guard let first = records.firstIndex(where: { $0.skippedSteps > 0 }) else { return nil }
    // The part begins at the record before the first one with skipped steps.
    let start = first > 0 ? records[first - 1].time : records[first].time
    let time = Instant(nanoseconds: (start - origin).nanoseconds)
    var instants = 0
    var latest: Instant?
    for record in records[first...] where record.time != latest {
      (instants, latest) = (instants + 1, record.time)
    }
    return
      "From \(time) on, node states are sampled \(instants.counted("time")) instead of after every step. "
      + "The states are large, and recording all of them would slow down the run."
  }
}
