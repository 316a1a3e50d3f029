import EddyWire

/// Assigns keys to client threads.
///
/// It follows Jepsen's `independent/concurrent-generator` with `reserve` and `process-limit`, and Maelstrom's
/// numbers. For n nodes a group has 2n threads, and each group works on a key of its own. The first n threads
/// of the run only read; the groups after the first have no readers. A group moves to the next key when more
/// than 20 processes have used one, because each crashed process leaves an operation of unknown outcome.
///
/// Jepsen refuses a number of threads that is no multiple of 2n. Here the last group takes the remaining
/// threads, and a single group takes all. If the number of keys is given, there are as many groups as keys,
/// but no more than threads; then half of the threads of each group read.
struct RegisterGroups {
  /// The kind of operation that a thread invokes.
  enum Role {
    case read
    /// Writes, or compares and sets.
    case change
  }

  private struct Key {
    var name: Int
    /// The number of processes that crashed while they worked on it.
    var crashes = 0
  }

  private struct Group {
    var threads: Range<Int>
    /// The threads that only read.
    var readers: Range<Int>
    var keys: [Key]
    /// Whether the group has a single thread, which then also reads.
    var isMixed: Bool

    var changers: Range<Int> { readers.upperBound..<threads.upperBound }
  }

  private static let processLimit = 20

  private var groups: [Group]
  private let threadCount: Int
  private var nextKeyName = 0
  /// The thread at which the search for a free one begins. It advances by one with each operation, as in
  /// Jepsen.
  private var turn = 0

  /// - Parameter keyCount: The number of keys in use at a time; nil for one in each group of 2n threads.
  init(threads: Int, nodes: Int, keyCount: Int?) {
    threadCount = threads
    let count = min(threads, keyCount ?? max(1, threads / (2 * nodes)))
    groups = (0..<count).map { index in
      let size = keyCount == nil && count > 1 ? 2 * nodes : threads / count
      let start = index * size
      let range = start..<(index + 1 == count ? threads : start + size)
      let reading = keyCount == nil ? min(nodes, threads / 2) : range.lowerBound + range.count / 2
      let readers = range.lowerBound..<min(range.upperBound, max(range.lowerBound, reading))
      return Group(
        threads: range, readers: readers, keys: [],
        isMixed: range.count == 1 && (keyCount != nil || count == 1))
    }
    for key in 0..<max(count, keyCount ?? 0) { groups[key % count].keys.append(Key(name: takeKey())) }
  }

  /// A key that has not been used.
  mutating func takeKey() -> Int {
    defer { nextKeyName += 1 }
    return nextKeyName
  }

  /// The thread to invoke the next operation; nil if none is free.
  ///
  /// First a group is drawn, then its readers or its other threads, each with a probability in proportion to
  /// the number of threads. Of these the first free thread takes its turn. Groups and parts without a free
  /// thread are left out.
  ///
  /// - Complexity: O(threads).
  mutating func chooseThread(isFree: (Int) -> Bool, _ random: inout SeededGenerator) -> Int? {
    let free = groups.filter { $0.threads.contains(where: isFree) }
    guard let group = Self.draw(free.map(\.threads), &random).map({ free[$0] }) else { return nil }
    let parts = [group.readers, group.changers].filter { $0.contains(where: isFree) }
    guard let part = Self.draw(parts, &random).map({ parts[$0] }) else { return nil }
    defer { turn = (turn + 1) % (threadCount + 1) }
    return part.first { $0 >= turn && isFree($0) } ?? part.first(where: isFree)
  }

  /// The index of a range, drawn in proportion to its length; nil if there is none.
  private static func draw(_ ranges: [Range<Int>], _ random: inout SeededGenerator) -> Int? {
    guard ranges.count > 1 else { return ranges.indices.first }
    var rest = random.below(ranges.map(\.count).reduce(0, +))
    return ranges.firstIndex { range in
      rest -= range.count
      return rest < 0
    }
  }

  /// The kind of a thread's next operation. A single thread reads in a quarter of its operations.
  func role(of thread: Int, _ random: inout SeededGenerator) -> Role {
    let group = groups[index(of: thread)]
    if group.isMixed { return random.below(4) == 0 ? .read : .change }
    return group.readers.contains(thread) ? .read : .change
  }

  /// The key of a thread's next operation. A key that too many processes have used is replaced.
  mutating func nextKey(for thread: Int, _ random: inout SeededGenerator) -> Int {
    let index = index(of: thread)
    let slot = groups[index].keys.count > 1 ? random.below(groups[index].keys.count) : 0
    let size = groups[index].threads.count
    if size + groups[index].keys[slot].crashes > max(size, Self.processLimit) {
      groups[index].keys[slot] = Key(name: takeKey())
    }
    return groups[index].keys[slot].name
  }

  /// Notes that a process has crashed.
  mutating func noteCrash(of process: Int) {
    let index = index(of: process % threadCount)
    for slot in groups[index].keys.indices { groups[index].keys[slot].crashes += 1 }
  }

  private func index(of thread: Int) -> Int {
    min(groups.count - 1, thread / groups[0].threads.count)
  }
}
