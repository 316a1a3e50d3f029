import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

/// When each value of a set reached each node: from what the nodes knew if the run has recorded it, else from the
/// clients' requests to add it and the messages between nodes that contained it, and from what clients read.
struct ValueSpread {
  /// The functions that add a value, which are also the types of their requests.
  private static let adds: Set = ["add", "broadcast"]
  /// Before every message, those of the setup included.
  private static let beginning = Instant(nanoseconds: .min)

  struct Value {
    var text: String
    /// The time of the add, and the index of its invocation in the history.
    var added: Instant
    var add: Int
    /// The index of the first entry that shows it in the set: an acknowledgement or a read; nil if there is none.
    var known: Int?
  }

  let recording: Recording
  /// The values added, in the order of their adds.
  private(set) var values: [Value] = []
  /// Nil unless the messages were needed.
  private(set) var places: ValuePlaces?
  private var indexOfValue: [String: Int] = [:]
  /// Gives the values their indices as ids: they come first.
  private var interner = JSONInterner()
  private let indexOfNode: [String: Int]
  /// When each node first had each value; nil if it never did. Value by value: see ``place(_:_:)``.
  private var reached: [Instant?] = []
  /// Whether the node's final read lacks the value, though it was in the set before. In the same order.
  private var isMissed: [Bool] = []

  /// Nil unless the history is that of a set on several nodes: adds of single values, and reads of lists.
  ///
  /// - Parameter hasLosses: Whether the checker found lost values. Only then does a value count as missed, and a node's
  ///   last read as final if the history marks none.
  /// - Complexity: O(length of the history, and of the states or the messages between nodes).
  init?(_ recording: Recording, hasLosses: Bool = true) {
    self.recording = recording
    indexOfNode = Dictionary(
      uniqueKeysWithValues: recording.nodes.enumerated().map { ($0.element, $0.offset) })
    guard recording.nodes.count > 1, takeAdds(), takeReads() else { return nil }
    isMissed = reached.map { _ in false }
    if hasLosses { takeFinalReads() }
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

  /// How long after its add a node first had a value, and whether its final read lacks it.
  func fate(of value: Int, on node: Int) -> (delay: Duration?, isMissed: Bool) {
    (reached[place(value, node)].map { $0 - values[value].added }, isMissed[place(value, node)])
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
        values.append(Value(text: value.description, added: entry.time, add: entry.index))
        reached += repeatElement(nil, count: recording.nodes.count)
      } else if entry.kind == .ok, let index = indexOfValue[value.description] {
        values[index].known = values[index].known ?? entry.index
        if let node = entry.node.flatMap({ indexOfNode[$0] }) { note(index, node, entry.time) }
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
      for element in lists[node].ids where element < values.count {
        note(element, node, entry.time)
        if entry.index < values[element].known ?? .max { values[element].known = entry.index }
      }
    }
    return isSet
  }

  private mutating func takeFinalReads() {
    let history = recording.history
    var (last, finals) = ([Int?](repeating: nil, count: recording.nodes.count), [(node: Int, read: Int)]())
    for read in history.entries(of: "read", .ok) {
      guard let node = read.node.flatMap({ indexOfNode[$0] }) else { continue }
      let invocation = history.invocationIndex(of: read.index)
      if history.outline(of: invocation).isFinal { finals.append((node, read.index)) }
      if invocation > last[node].map(history.invocationIndex) ?? -1 { last[node] = read.index }
    }
    if finals.isEmpty { finals = last.enumerated().compactMap { node, read in read.map { (node, $0) } } }
    for (node, read) in finals {
      let present = Set(history[read].value.flatMap { interner.ids(ofElements: $0) } ?? [])
      let invocation = history.invocationIndex(of: read)
      for (index, value) in values.enumerated() where !present.contains(index) {
        // An add that had ended before is due if any read returned its value, even a later one.
        guard let known = value.known, min(known, history.partner(of: value.add) ?? .max) < invocation else {
          continue
        }
        isMissed[place(index, node)] = true
      }
    }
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
    for message in recording.messages {
      guard let time = message.received.first, time >= beginning,
        let node = indexOfNode[message.destination],
        indexOfNode[message.source] != nil || Self.adds.contains(message.type)
      else { continue }
      let sender: Int? = indexOfNode[message.source]
      func isNews(_ value: Int) -> Bool {
        if let known = reached[place(value, node)], known <= time { return false }
        // A number from a node that lacks the value means something else, such as a node's index.
        if let sender, reached[place(value, sender)].map({ $0 > message.sent }) ?? true { return false }
        return start(value, node).map { $0 <= time } ?? false
      }
      guard Self.hasWord(message.line, where: { index(of: $0).map(isNews) ?? false }) else { continue }
      let known: ValuePlaces = places ?? ValuePlaces(recording)
      places = known
      var news: [Int] = []
      let lookUp: (String) -> Int? = { indexOfValue[$0] }
      known.visit(message, seeking: lookUp) { value, meaning in
        if sender == nil || meaning == .value, isNews(value) { news.append(value) }
      }
      for value in news { note(value, node, time) }
    }
  }

  /// Whether a line has a certain number or string. This is much faster than to find its place.
  private static func hasWord(_ line: [UInt8], where isSought: (ArraySlice<UInt8>) -> Bool) -> Bool {
    var start: Int = 0
    for (end, byte) in line.enumerated()
    where delimits(byte) || byte == UInt8(ascii: " ") || byte == UInt8(ascii: "\"") {
      if start < end, isSought(line[start..<end]) { return true }
      start = end + 1
    }
    return false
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
