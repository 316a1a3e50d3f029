import EddyNode

/// The JSON of entries, in messages and in the journal.
extension Message {
  /// The runs of the fields `entries` and `forgotten`, those of one origin in their order.
  func runs(nodes: Int) throws(RPCError) -> [GossipLog.Run] {
    var runs: [GossipLog.Run] = try readRuns(areForgotten: false) + readRuns(areForgotten: true)
    // A run of forgotten entries may belong between two runs of entries.
    if contains("forgotten") { runs.sort { $0.first < $1.first } }
    for run in runs {
      let isInRange = GossipLog.numbers.contains(run.first) && GossipLog.numbers.contains(run.count)
      guard isInRange, run.origin.isValid(nodes: nodes) else { throw Self.outOfRange("entries") }
    }
    return runs
  }

  static func outOfRange(_ field: String) -> RPCError {
    .malformedRequest("the field \"\(field)\" must name nodes and numbers in range")
  }

  private func readRuns(areForgotten: Bool) throws(RPCError) -> [GossipLog.Run] {
    guard contains(areForgotten ? "forgotten" : "entries") else { return [] }
    return try array(areForgotten ? "forgotten" : "entries") { reader throws(JSONError) in
      try reader.beginArray()
      let numbers = try reader.readNextIntegers(areForgotten ? 4 : 3)
      let origin = Origin(node: numbers[0], incarnation: numbers[1])
      if areForgotten {
        // A final 0 marks empty entries.
        var isSuperseded: Bool = true
        while try reader.nextElement() { isSuperseded = try reader.readInt() != 0 }
        return GossipLog.Run(origin: origin, first: numbers[2], count: numbers[3], isSuperseded: isSuperseded)
      }
      var values: [RawJSON] = []
      while try reader.nextElement() { values.append(try reader.readRaw()) }
      return GossipLog.Run(origin: origin, first: numbers[2], count: values.count, values: values)
    }
  }
}

extension [GossipLog.Run] {
  /// Writes the fields `entries` and `forgotten`, each unless it is empty.
  func write(to body: inout JSONWriter) {
    if contains(where: { !$0.isForgotten }) { body.field("entries", filter { !$0.isForgotten }) }
    if contains(where: \.isForgotten) { body.field("forgotten", filter(\.isForgotten)) }
  }
}

extension GossipLog.Run: JSONEncodable {
  func encode(into writer: inout JSONWriter) {
    writer.array { list in
      list.value(origin.node)
      list.value(origin.incarnation)
      list.value(first)
      if isForgotten { list.value(count) }
      if isForgotten, !isSuperseded { list.value(0) }
      for value in values { list.value(value) }
    }
  }
}
