import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

/// When each value of a set reached each node: from what the nodes knew if the run has recorded it, else from the
/// clients' requests to add it and the messages between nodes that contained it, and from what clients read.
struct ValueSpread {
  /// The maximum number of values: those that reached the fewest nodes, then the slowest.
  private static let valueLimit = 32
  /// The functions that add a value, which are also the types of their requests.
  private static let adds: Set = ["add", "broadcast"]
  /// Before every message, those of the setup included.
  private static let beginning = Instant(nanoseconds: .min)

  private let recording: Recording
  /// The values added, in the order of their adds: text, and the time of the add.
  private var values: [(text: String, added: Instant)] = []
  private var indexOfValue: [String: Int] = [:]
  /// Gives the values their indices as ids: they come first.
  private var interner = JSONInterner()
  private let indexOfNode: [String: Int]
  /// When each node first had each value; nil if it never did. Value by value: see ``place(_:_:)``.
  private var reached: [Instant?] = []

  /// Nil unless the history is that of a set on several nodes: adds of single values, and reads of lists.
  ///
  /// - Complexity: O(length of the history, and of the states or the messages between nodes).
  init?(_ recording: Recording) {
    self.recording = recording
    indexOfNode = Dictionary(
      uniqueKeysWithValues: recording.nodes.enumerated().map { ($0.element, $0.offset) })
    guard recording.nodes.count > 1, takeAdds(), takeReads() else { return nil }
    guard !recording.states.isEmpty else {
      takeMessages { _, _ in .zero }
      return
    }
    let lacked = takeStates()
    // Between two records the messages say when a value arrived.
    guard let first = recording.states.first(where: { $0.skippedSteps > 0 }) else { return }
    let complete = recording.states.prefix { $0.time < first.time }.last
    let nodeCount = recording.nodes.count
    takeMessages(from: complete?.time ?? Self.beginning) { lacked[$0 * nodeCount + $1] }
  }

  /// The index in ``reached`` of a value on a node.
  private func place(_ value: Int, _ node: Int) -> Int { value * recording.nodes.count + node }

  private func times(of value: Int) -> ArraySlice<Instant?> {
    reached[place(value, 0)..<place(value + 1, 0)]
  }

  private mutating func note(_ value: String, _ node: Int, _ time: Instant) {
    if let index = indexOfValue[value] { note(index, node, time) }
  }

  private mutating func note(_ index: Int, _ node: Int, _ time: Instant) {
    let place = place(index, node)
    if let known = reached[place], known <= time { return }
    if time >= values[index].added { reached[place] = time }
  }

  private mutating func takeAdds() -> Bool {
    let history = recording.history
    let isAdd = history.entryLabels.map { Self.adds.contains($0.function) }
    for entry in history.entries(where: { $0.isClient && isAdd[$0.label] }) {
      guard let value = (history.invocation(of: entry) ?? entry).value else { return false }
      if entry.kind == .invoke, interner.id(of: value) == values.count {
        if let small = Int(value.description), JSONInterner.smallIntegers.contains(small) {
          _ = interner.id(ofSmall: small)
        }
        indexOfValue[value.description] = values.count
        values.append((value.description, entry.time))
        reached += repeatElement(nil, count: recording.nodes.count)
      } else if entry.kind == .ok, let node = entry.node.flatMap({ indexOfNode[$0] }) {
        note(value.description, node, entry.time)
      }
    }
    return !values.isEmpty
  }

  private mutating func takeReads() -> Bool {
    // The last one is for entries without a node.
    var lists = Array(repeating: ElementList(), count: recording.nodes.count + 1)
    var isSet = false
    for entry in recording.history.entries(of: "read", .ok) {
      let node = entry.node.flatMap { indexOfNode[$0] }
      guard let value = entry.value, interner.read(value, into: &lists[node ?? lists.endIndex - 1]) else {
        return false
      }
      isSet = true
      guard let node else { continue }
      for element in lists[node].ids where element < values.count { note(element, node, entry.time) }
    }
    return isSet
  }

  /// A client's request counts too: the node has the value even if its acknowledgement never comes.
  ///
  /// - Parameters:
  ///   - beginning: The time from which on messages count.
  ///   - start: The first time at which a node can have got a value; nil if it never had it.
  private mutating func takeMessages(
    from beginning: Instant = Self.beginning,
    since start: (_ value: Int, _ node: Int) -> Instant?
  ) {
    var places: ValuePlaces?
    for message in recording.messages {
      guard let time = message.received.first, time >= beginning,
        let node = indexOfNode[message.destination],
        indexOfNode[message.source] != nil || Self.adds.contains(message.type)
      else { continue }
      func isNews(_ value: Int) -> Bool {
        if let known = reached[place(value, node)], known <= time { return false }
        return start(value, node).map { $0 <= time } ?? false
      }
      func takeIntegers(_ reader: inout JSONReader) -> Bool {
        Self.visitSmallIntegers(&reader) { integer in
          if let value = interner.knownID(ofSmall: integer), value < values.count, isNews(value) {
            note(value, node, time)
          }
        }
      }
      message.visitPlainTexts(takingArrays: takeIntegers) { place, text in
        guard let value = indexOfValue[text], isNews(value) else { return }
        if place.path != nil {
          let known = places ?? ValuePlaces(recording)
          places = known
          guard known.meaning(of: place) == .value else { return }
        }
        note(value, node, time)
      }
    }
  }

  /// Calls `body` with the integers of an array that has only small ones and arrays of them. Returns false before any
  /// other array, of which it may have visited a part.
  private static func visitSmallIntegers(_ reader: inout JSONReader, _ body: (Int) -> Void) -> Bool {
    var next = reader
    guard let array = try? next.readSlice() else { return false }
    var integer: Int?
    for byte in array {
      switch byte {
      case UInt8(ascii: "0")...UInt8(ascii: "9"):
        let longer = (integer ?? 0) * 10 + Int(byte - UInt8(ascii: "0"))
        guard JSONInterner.smallIntegers.contains(longer) else { return false }
        integer = longer
      case UInt8(ascii: ","), UInt8(ascii: "["), UInt8(ascii: "]"), UInt8(ascii: " "):
        integer.map(body)
        integer = nil
      default: return false
      }
    }
    reader = next
    return true
  }

  /// A state's difference is searched with what belongs to its first and its last word.
  ///
  /// Returns, by value and node, the time of the last state without the value if steps were skipped after it, else that
  /// of the first state with it; nil if no state has it.
  private mutating func takeStates() -> [Instant?] {
    var texts: [Int: [UInt8]] = [:]
    var latest: [Int: Instant] = [:]
    var since: [Instant?] = Array(repeating: nil, count: reached.count)
    for state in recording.states {
      var text = texts[state.node] ?? []
      texts[state.node] = nil
      state.apply(to: &text)
      var (start, end) = (state.prefix, text.count - state.suffix)
      while start > 0, !Self.delimits(text[start - 1]) { start -= 1 }
      while end < text.count, !Self.delimits(text[end]) { end += 1 }
      for word in text[start..<end].split(whereSeparator: Self.delimits) {
        guard let value = index(of: word) else { continue }
        note(value, state.node, state.time)
        let first = state.skippedSteps > 0 ? latest[state.node] ?? .zero : state.time
        let place = place(value, state.node)
        since[place] = since[place] ?? first
      }
      texts[state.node] = text
      latest[state.node] = state.time
    }
    return since
  }

  /// The index of the value with this text; nil if none was added. Most are integers, which need no string.
  private func index(of text: ArraySlice<UInt8>) -> Int? {
    if let integer = text.withUnsafeBytes(\.shortInteger), JSONInterner.smallIntegers.contains(integer) {
      return interner.knownID(ofSmall: integer).flatMap { $0 < values.count ? $0 : nil }
    }
    return indexOfValue[String(decoding: text, as: UTF8.self)]
  }

  private static func delimits(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: ","), UInt8(ascii: "["), UInt8(ascii: "]"), UInt8(ascii: ":"), UInt8(ascii: "}"): true
    default: false
    }
  }
}

extension ValueSpread {
  /// The picture.
  var matrix: Matrix {
    func longest(_ index: Int) -> Int { times(of: index).map { delay(index, $0) ?? .max }.max() ?? 0 }
    let missing = values.indices.map { times(of: $0).count { $0 == nil } }
    let ranks = values.indices.map { (-missing[$0], -longest($0), $0) }
    let shown = ranks.sorted(by: <).prefix(Self.valueLimit).map(\.2).sorted()
    let delays = shown.flatMap { index in times(of: index).compactMap { delay(index, $0) } }.sorted()
    let slow = 3 * (delays.isEmpty ? 0 : delays[delays.count / 2])
    let rows = recording.nodes.enumerated().map { node, name in
      Matrix.Row(
        name: name,
        cells: shown.map { index in
          guard let delay = delay(index, reached[place(index, node)]) else {
            return Matrix.Cell("never", .bad)
          }
          return Matrix.Cell("\(delay)", delay > slow ? .late : .good)
        })
    }
    let part = shown.count < values.count ? ", the \(shown.count) slowest of \(values.count.grouped)" : ""
    return Matrix(
      title: "When each value reached each node, in ms after its add\(part)", columnName: "value",
      columns: shown.map { values[$0].text }, rows: rows,
      legend: [
        (.good, "reached"), (.late, "more than three times the median"),
        (.bad, "never, as far as can be seen"),
      ])
  }

  /// Whole milliseconds from the add to an instant.
  private func delay(_ value: Int, _ time: Instant?) -> Int? {
    time.map { ($0 - values[value].added).nanoseconds / 1_000_000 }
  }
}
