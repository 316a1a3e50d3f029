package import EddyTiming

// The other orders in which the entries of a file may have happened. A verdict is certain only if it holds in them too.

extension History {
  /// The entries in the order of their times. Each process keeps its own order, and so do equal times. O(n log n).
  package var sortedByTime: History {
    var latest: [Operation.Process: Instant] = [:]
    let times: [Instant] = indices.map { index in
      let time: Instant = Swift.max(outline(of: index).time, latest[process(of: index)] ?? .zero)
      latest[process(of: index)] = time
      return time
    }
    return rearranged(indices.sorted { times[$0] < times[$1] }) { times[$0] }
  }

  /// The history in which all operations that begin or end at one of some times overlap, even those of one client.
  ///
  /// - Precondition: The entries are in the order of their times.
  package func overlapping(at times: Set<Instant>) -> History {
    func rank(_ index: Int) -> (Instant, Int) {
      let entry: EntryOutline = outline(of: index)
      return (entry.time, entry.kind != .invoke && times.contains(entry.time) ? 1 : 0)
    }
    return rearranged(indices.sorted { rank($0) < rank($1) }) { outline(of: $0).time }
  }

  /// An operation whose process is busy in the new order gets a new process of the same client.
  private func rearranged(_ order: [Int], time: (Int) -> Instant) -> History {
    var history: History = History()
    // The places then belong to other entries. That affects only explanations, and only the verdict is used.
    history.source = source
    let taken: Set<Operation.Process> = Set(indices.lazy.map(process(of:)))
    var unused: Int = 0
    // By open invocation: its new process.
    var moved: [Int: Int] = [:]
    for index in order {
      var entry: Operation = self[index]
      entry.time = time(index)
      let invocation: Int = invocationIndex(of: index)
      if invocation == index, history.openFunction(of: entry.process) != nil {
        repeat { unused += 1 } while taken.contains(.client(unused))
        moved[index] = unused
      }
      if let process = invocation == index ? moved[index] : moved.removeValue(forKey: invocation) {
        entry.process = .client(process)
        entry.client = EntryLabel.name(ofFirstProcess: client(of: index))
      }
      _ = history.add(entry)
    }
    return history
  }
}
