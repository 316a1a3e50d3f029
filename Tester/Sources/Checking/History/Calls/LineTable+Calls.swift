// A call is two adjacent rows, its invocation and its completion, until the table is sorted.

extension LineTable {
  /// Puts each client's calls in the order of their times, so that ``sortByTime()`` keeps that order among equal times.
  ///
  /// - Returns: The times at which a client has several calls whose order the lines do not show.
  mutating func orderCallsOfEachClient() -> Set<Int> {
    var calls: [ClientKey: [Int]] = [:]
    for index in callIndices where rows[index].process >= 0 {
      calls[ClientKey(rows[index]), default: []].append(index)
    }
    var guessed: Set<Int> = []
    // Any order: the clients have different rows.
    for places in calls.values
    where zip(places, places.dropFirst()).contains(where: { span($0) > span($1) }) {
      let sorted: [(Row, Row)] = places.sorted { span($0) < span($1) }.map { (rows[$0], rows[$0 + 1]) }
      for (place, call) in zip(places, sorted) { (rows[place], rows[place + 1]) = call }
      for (one, next) in zip(places, places.dropFirst()) where rows[one].time == rows[next + 1].time {
        guessed.insert(rows[one].time)
      }
    }
    return guessed
  }

  /// Gives another process to each call that has none, or that overlaps an earlier call of its process. O(n log n).
  ///
  /// - Returns: The first such call, as it was; nil if there is none.
  mutating func separateOverlappingCalls() -> Row? {
    var busyUntil: [ClientKey: Int] = [:]
    let extra: [Int] = callIndices.sorted { span($0) < span($1) }.filter { index in
      let client: ClientKey = ClientKey(rows[index])
      guard rows[index].process >= 0, busyUntil[client] ?? .min <= rows[index].time else { return true }
      busyUntil[client] = rows[index + 1].time
      return false
    }
    let first: Row? = extra.first.map { rows[$0] }
    var ending: ArraySlice<(index: Int, client: ClientKey)> = extra.map { ($0, ClientKey(rows[$0])) }
      .sorted { rows[$0.index + 1].time < rows[$1.index + 1].time }[...]
    var spare: [ClientKey: (count: Int, idle: [Int32])] = [:]
    for index in extra {
      // A process that ended at this very time is not reused: that would order calls that may have overlapped.
      while let ended = ending.first, rows[ended.index + 1].time < rows[index].time {
        spare[ended.client]?.idle.append(rows[ended.index].process)
        ending.removeFirst()
      }
      let client: ClientKey = ClientKey(rows[index])
      var process: Int32? = spare[client]?.idle.popLast()
      if process == nil {
        spare[client, default: (0, [])].count += 1
        let count: Int = spare[client]?.count ?? 0
        process = number(
          ofName: client.process < 0 ? "unnamed-\(count)" : "\(names[Int(client.process)]) #\(count + 1)")
      }
      for row in index...index + 1 { rows[row].process = process ?? -1 }
    }
    return first
  }

  private var callIndices: [Int] { rows.indices.filter { rows[$0].isCall && rows[$0].kind == .invoke } }

  private func span(_ call: Int) -> (Int, Int) {
    assert(rows[call + 1].isCall && rows[call + 1].kind != .invoke, "a call's rows are adjacent")
    return (rows[call].time, rows[call + 1].time)
  }
}
