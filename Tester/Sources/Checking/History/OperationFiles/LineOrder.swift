// The order in which the lines of several writers happened.

extension LineTable {
  /// A line whose time is before that of its client's previous line.
  struct BackwardStep {
    let row: Row
    /// The number of such lines of all clients.
    let count: Int
    /// Whether the lines are in the order in which clients wrote them, so that the cause is a clock.
    let isClockSetBack: Bool
  }

  struct ClientKey: Hashable {
    let writer, process: Int32

    init(_ row: Row) {
      writer = row.writer
      process = row.process
    }
  }

  private struct ClientTrack {
    var time = Int.min
    var isOpen = false
    var lineCount = 0, backwardCount = 0
  }

  /// Whether the lines of all clients are in one file, or in one rotated log.
  var hasOneStream: Bool {
    guard writers.count > 1, let first = rows.first(where: { !$0.isOfNemesis }) else { return true }
    let stream: Int = writers[Int(first.writer)].stream
    return rows.allSatisfy { $0.isOfNemesis || writers[Int($0.writer)].stream == stream }
  }

  var isSortedByTime: Bool { zip(rows, rows.dropFirst()).allSatisfy { $0.time <= $1.time } }

  /// Sorts the rows by their indices, if those are positions in one history. Call it before any other sorting.
  ///
  /// Indices that repeat count something else, such as the lines of each client. Others with gaps may too, so they move
  /// lines only if there are times to compare them with.
  ///
  /// - Returns: Whether any row has moved; nil if the indices give no order.
  mutating func sortByIndex(allowsGaps: Bool) -> Bool? {
    guard let indices = indices.take(), case let given = indices.compactMap(\.self), !given.isEmpty else {
      return nil
    }
    guard zip(given, given.dropFirst()).contains(where: { $0 >= $1 }) else { return false }
    let sorted: [Int] = given.sorted()
    guard zip(sorted, sorted.dropFirst()).allSatisfy({ $0 < $1 && (allowsGaps || $0 == $1 - 1) }) else {
      return nil
    }
    var last: Int = .min
    let keys: [Int] = indices.map { index in
      last = index ?? last
      return last
    }
    rows = rows.indices.sorted { keys[$0] < keys[$1] }.map { rows[$0] }
    return true
  }

  /// The first line at which a client's time goes backward; nil if there is none. Call it before sorting.
  ///
  /// A file may have its lines in any order. But if invocations and completions alternate and time only rarely goes
  /// backward, the clients wrote the lines in this order.
  var firstBackwardStep: BackwardStep? {
    var tracks: [ClientKey: ClientTrack] = [:]
    var first: Row?
    var (count, isInOrder) = (0, true)
    for row in rows where row.isOfClient && !row.isCall {
      var track = tracks[ClientKey(row)] ?? ClientTrack()
      if track.isOpen == (row.kind == .invoke) { isInOrder = false }
      if row.time < track.time {
        first = first ?? row
        count += 1
        track.backwardCount += 1
      }
      track.time = row.time
      track.isOpen = row.kind == .invoke
      track.lineCount += 1
      tracks[ClientKey(row)] = track
    }
    // Any order: all tracks are tested.
    let isRare = tracks.values.allSatisfy { $0.backwardCount <= 2 + $0.lineCount / 50 }
    return first.map { BackwardStep(row: $0, count: count, isClockSetBack: isInOrder && isRare) }
  }

  /// Sorts the rows. Within one timestamp, each client's lines keep their order, and otherwise invocations come first:
  /// operations that may have overlapped do so.
  ///
  /// - Returns: The times at which that is not possible for all operations.
  mutating func sortByTime() -> Set<Int> {
    // The sort is stable, and merges the sorted runs of the files.
    rows.sort { $0.time < $1.time }
    var guessed: Set<Int> = []
    var start = 0
    while start < rows.count {
      var end = start + 1
      while end < rows.count, rows[end].time == rows[start].time { end += 1 }
      if end - start > 1, !orderTies(start..<end) { guessed.insert(rows[start].time) }
      start = end
    }
    return guessed
  }

  /// Orders rows that have the same time. Returns false if several clients end an operation and begin another.
  private mutating func orderTies(_ range: Range<Int>) -> Bool {
    // 0 for the invocations that begin a client's lines, 1 up to its last invocation, 2 after that.
    var ranked: [(rank: Int, index: Int)] = []
    var blockedCount = 0
    let byClient = range.sorted {
      (rows[$0].writer, rows[$0].process, $0) < (rows[$1].writer, rows[$1].process, $1)
    }
    var rest = byClient[...]
    while let head = rest.first {
      let own = rest.prefix { ClientKey(rows[$0]) == ClientKey(rows[head]) }
      let firstCompletion = own.first { rows[$0].kind != .invoke } ?? .max
      let lastInvocation = own.last { rows[$0].kind == .invoke } ?? -1
      for index in own {
        ranked.append((index < firstCompletion ? 0 : index <= lastInvocation ? 1 : 2, index))
      }
      if firstCompletion < lastInvocation { blockedCount += 1 }
      rest = rest.dropFirst(own.count)
    }
    let ordered = ranked.sorted { $0 < $1 }.map { rows[$0.index] }
    for (index, row) in zip(range, ordered) { rows[index] = row }
    return blockedCount < 2
  }
}
