import EddyHistory

/// Whether the operations on one register can be ordered.
package enum RegisterVerdict: Equatable {
  case linearizable
  /// This operation cannot be ordered together with what was invoked before it completed. It is the first such one, unless
  /// there were too many orders to try.
  case impossible(operation: Int)
  /// The search has visited this many configurations and has not found out.
  case undecided(configurations: Int)

  /// The number of configurations after which a search gives up: about a gigabyte of memory.
  package static let configurationLimit = 8_000_000

  /// Judges the operations on one register.
  ///
  /// - Complexity: O(n log² n) if no value is written twice; else see ``ConfigurationSearch``.
  package init(_ trace: RegisterTrace, limit: Int = configurationLimit) {
    guard let zones = UniqueValueZones(trace) else {
      self.init(searching: trace, limit: limit)
      return
    }
    guard !zones.isLinearizable else {
      self = .linearizable
      return
    }
    let completed = trace.events.filter(\.isCompletion).map(\.operation)
    let first = completed.partitioningIndex {
      UniqueValueZones(trace, until: trace.operations[$0].completion)?.isLinearizable == false
    }
    self = .impossible(operation: completed[first])
  }

  /// Judges by search alone.
  init(searching trace: RegisterTrace, limit: Int = configurationLimit) {
    let count = TraceCursor<WideSlotSet>.slotCount(of: trace)
    switch count {
    case ...NarrowSlotSet.limit:
      self = LinearizationSearch<NarrowSlotSet>(slotCount: count, limit: limit).verdict(trace)
    case ...MediumSlotSet.limit:
      self = LinearizationSearch<MediumSlotSet>(slotCount: count, limit: limit).verdict(trace)
    default: self = LinearizationSearch<WideSlotSet>(slotCount: count, limit: limit).verdict(trace)
    }
  }

  /// The order in which the operations can take effect; nil if there is none, or none was found.
  static func linearization(of trace: RegisterTrace, limit: Int = configurationLimit) -> [Int]? {
    let count = TraceCursor<WideSlotSet>.slotCount(of: trace)
    let search = LinearizationSearch<WideSlotSet>(slotCount: count, limit: limit)
    guard case .linearizable(let moves) = search.decide(trace) else { return nil }
    var order = LinearizationOrder<WideSlotSet>(
      TraceCursor(trace, IndefiniteEffects(trace), slotCount: count), count)
    order.follow(moves)
    return order.operations
  }
}
