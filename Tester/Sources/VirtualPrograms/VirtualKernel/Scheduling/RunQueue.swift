import EddyWire

/// The runnable threads of a node, and the order in which they run.
package struct RunQueue {
  package enum Order: Hashable, Sendable {
    /// First in, first out.
    case fair
    /// Random, so that each seed gives another schedule.
    case random
    /// By priority. See ``ThreadPriorities``.
    case priorities
  }

  /// The number of stops in a time slice, unless the order is random.
  package static let defaultQuantum = 32

  package let order: Order
  /// The queue is `entries[first...]`.
  private var entries: [VirtualThread] = []
  private var first = 0
  private var random: SeededGenerator
  private var priorities: ThreadPriorities?

  package init(_ order: Order, seed: UInt64) {
    self.order = order
    random = SeededGenerator(seed: seed)
    if order == .priorities { priorities = ThreadPriorities(seed: seed) }
  }

  package var isEmpty: Bool { first == entries.count }

  package var threads: ArraySlice<VirtualThread> { entries[first...] }

  package mutating func add(_ thread: VirtualThread) {
    priorities?.assign(to: thread)
    entries.append(thread)
  }

  /// Removes and returns the thread that runs next.
  package mutating func next() -> VirtualThread? {
    guard !isEmpty else { return nil }
    switch order {
    case .fair: break
    // A single thread uses no random number, so that the number of turns in a program's start does not matter.
    case .random where entries.count - first > 1:
      entries.swapAt(first, first + random.below(entries.count - first))
    case .random: break
    case .priorities: entries.swapAt(first, indexOfHighestPriority)
    }
    let thread = entries[first]
    first += 1
    // Compacting only when half of the array is unused keeps the average cost constant.
    if first * 2 >= entries.count {
      entries.removeFirst(first)
      first = 0
    }
    return thread
  }

  private var indexOfHighestPriority: Int {
    var best = first
    for index in entries.indices[first...] where entries[index].outranks(entries[best]) { best = index }
    return best
  }

  /// The number of stops after which the running thread lets other threads run. Random time slices are as often short as
  /// long, because many races need several thread switches within a few calls.
  package mutating func quantum() -> Int {
    order == .random ? 1 + random.below(1 << random.below(7)) : Self.defaultQuantum
  }

  /// Draws whether other threads run before the running thread takes a lock. With priorities, those alone decide.
  package mutating func switchesAtLock() -> Bool {
    guard order != .priorities, !isEmpty else { return false }
    return random.below(2) == 0
  }

  /// Draws whether a thread's turn ends as soon as it has woken another thread. Otherwise it runs up to its next call, as it
  /// could on a second CPU. Some races need the one, and some the other.
  package mutating func switchesAfterWakeup(by thread: VirtualThread) -> Bool {
    switch order {
    case .fair: false
    case .random: random.below(4) == 0
    case .priorities: threads.contains { $0.outranks(thread) } && random.below(2) == 0
    }
  }

  /// Counts a stop of the running thread. Returns whether a thread with a higher priority is runnable.
  package mutating func isOutranked(atStopOf thread: VirtualThread) -> Bool {
    guard priorities != nil, !isEmpty else { return false }
    priorities?.countStop(of: thread)
    return threads.contains { $0.outranks(thread) }
  }

  /// Lets all other threads run before a thread that has yielded, whatever their priorities.
  package mutating func yielded(_ thread: VirtualThread) { priorities?.demote(thread) }

  /// Removes all threads, and returns them in their order.
  package mutating func removeAll() -> [VirtualThread] {
    let all = Array(threads)
    entries = []
    first = 0
    return all
  }

  package mutating func remove(_ process: VirtualProcess) {
    entries = threads.filter { $0.process !== process }
    first = 0
  }
}
