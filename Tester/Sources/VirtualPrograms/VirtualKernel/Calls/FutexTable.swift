/// Identifies a futex: by its address in an address space, or by its location in shared memory.
enum FutexKey: Hashable {
  case `private`(addressSpace: Int, address: UInt64)
  case shared(SharedLocation)
}

/// The wait queues of futex(2). Each queue is first in, first out.
struct FutexTable {
  struct Waiter {
    var thread: VirtualThread
    /// The address of the futex word in the thread's memory.
    var address: UInt64
    /// Only a wake with one of these bits wakes the thread.
    var bitset: UInt32
  }

  private var queues: [FutexKey: [Waiter]] = [:]

  var isEmpty: Bool { queues.isEmpty }

  mutating func add(_ waiter: Waiter, at key: FutexKey) { queues[key, default: []].append(waiter) }

  /// The first waiter of each queue, sorted by thread ID.
  var firstWaiters: [(key: FutexKey, waiter: Waiter)] {
    queues.map { ($0.key, $0.value[0]) }.sorted { $0.waiter.thread.id < $1.waiter.thread.id }
  }

  mutating func remove(_ thread: VirtualThread, at key: FutexKey) {
    queues[key]?.removeAll { $0.thread === thread }
    if queues[key]?.isEmpty == true { queues[key] = nil }
  }

  /// Removes at most `count` waiters that match the bitset, and returns their threads.
  mutating func wake(_ key: FutexKey, count: Int, bitset: UInt32 = FUTEX_BITSET_MATCH_ANY) -> [VirtualThread]
  {
    guard count > 0, let queue = queues[key] else { return [] }
    var woken: [VirtualThread] = []
    var rest: [Waiter] = []
    for waiter in queue {
      if woken.count < count, waiter.bitset & bitset != 0 {
        woken.append(waiter.thread)
      } else {
        rest.append(waiter)
      }
    }
    queues[key] = rest.isEmpty ? nil : rest
    return woken
  }

  /// Moves at most `count` waiters to the end of another queue, whose word is at `address`. Returns their threads.
  mutating func move(from key: FutexKey, to other: FutexKey, address: UInt64, count: Int) -> [VirtualThread] {
    guard count > 0, let queue = queues[key] else { return [] }
    var moved = queue.prefix(count)
    for index in moved.indices { moved[index].address = address }
    let rest = Array(queue.dropFirst(count))
    queues[key] = rest.isEmpty ? nil : rest
    queues[other, default: []].append(contentsOf: moved)
    return moved.map(\.thread)
  }
}
