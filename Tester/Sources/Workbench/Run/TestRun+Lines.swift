import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

// The lines that nodes print: messages, and what breaks the protocol.

/// The lines of programs that break the protocol, and what became of them.
///
/// They do not end a run, as they do not end one of Maelstrom's. Its network takes more than the protocol allows. What it
/// does not take ends the thread that reads the node's output: nobody hears of the node until it is started again.
struct OddLines {
  private struct Kind {
    let first: RunFailure
    let time: Instant
    let isRead: Bool
    var count = 1
    /// The nodes that have printed such a line, the first one first.
    var nodes: [String]
  }

  /// The nodes whose output is not read any more.
  private(set) var unread: Set<Int> = []
  /// What was seen, each kind once.
  private var kinds: [Kind] = []

  /// The first line that ended the reading of a node's output; nil if there was none.
  var firstUnread: RunFailure? { kinds.first { !$0.isRead }?.first }

  /// Notes a line that was read all the same, or the last one that was read of a node.
  mutating func note(_ failure: RunFailure, isRead: Bool, at time: Instant) {
    let place: Int? = kinds.firstIndex {
      $0.isRead == isRead && $0.first.kindOfLine == failure.kindOfLine
        && (isRead || $0.first.printedLine.withoutIdentifiers == failure.printedLine.withoutIdentifiers)
    }
    guard let place else {
      return kinds.append(Kind(first: failure, time: time, isRead: isRead, nodes: [failure.node]))
    }
    if !kinds[place].nodes.contains(failure.node) { kinds[place].nodes.append(failure.node) }
    kinds[place].count += 1
  }

  mutating func stopReading(_ node: Int) { unread.insert(node) }

  mutating func resumeReading(_ node: Int) { unread.remove(node) }

  /// What was seen, with the place and the cause, and what it meant for the run.
  ///
  /// - Parameter isRead: Whether to tell of the lines that were taken, or of those that ended the reading.
  func remarks(onRead isRead: Bool) -> [Diagnostic] {
    kinds.filter { $0.isRead == isRead }.map { kind in
      let others = kind.count > 1 ? " \((kind.count - 1).counted("more line")) like it followed." : ""
      let later: [String] = Array(kind.nodes.dropFirst())
      let also = later.isEmpty ? "" : " \(later.enumerated(limit: 4)) printed such a line later."
      let effect =
        kind.isRead
        ? "Eddy accepted the line anyway, as Maelstrom does.\(others)"
        : "Eddy stopped reading the output of \(kind.first.node) at \(kind.time.seconds), as Maelstrom does.\(also)"
      return Diagnostic.note(
        isRead ? .oddLine : .unreadLine, "\(kind.first)\n\(effect)", about: kind.first.kindOfLine,
        kind.first.printedLine.withoutIdentifiers)
    }
  }
}

extension RunFailure {
  /// The start of the line that breaks the protocol.
  fileprivate var printedLine: String {
    switch cause {
    case .malformedLine(let line, _, _), .additionalKey(_, let line, _), .unknownDestination(_, let line),
      .unknownSource(_, let line):
      String(decoding: line.prefix(200), as: UTF8.self)
    default: ""
    }
  }

  /// The kind of a line that breaks the protocol, whatever the line.
  fileprivate var kindOfLine: String {
    switch cause {
    case .malformedLine(_, _, let reason): reason
    case .additionalKey: "key"
    case .unknownDestination: "destination"
    case .unknownSource: "source"
    default: ""
    }
  }
}

extension TestRun {
  /// A message and its line, as it travels.
  struct Parsed {
    var message: Message
    var line: [UInt8]
  }

  /// Reads a line that a node has printed. Throws what is wrong with it.
  func parse(_ line: UnsafeRawBufferPointer, from node: Int) throws(RunFailure) -> Parsed {
    var parsed: Parsed
    do throws(JSONError) {
      let message = try Message(parsing: line, reusing: &storage)
      parsed = Parsed(message: message, line: Array(line))
    } catch {
      let failure = RunFailure(
        .malformedLine(Array(line), offset: error.offset, reason: error.reason), node: options.nodes[node])
      guard hasPrograms, let message = try? Message(tolerating: line), !isVainAnswer(message, from: node)
      else {
        throw failure
      }
      parsed = Parsed(message: message, line: message.withUnsafeBytes { Array($0) })
      if message.additionalKey == nil { oddLines.note(failure, isRead: true, at: context.relativeNow) }
    }
    if let (key, offset) = parsed.message.additionalKey {
      throw RunFailure(.additionalKey(key, Array(line), offset: offset), node: options.nodes[node])
    }
    // A node's own `id` gives way to the network's.
    if hasPrograms, !parsed.message.isEnvelopeBare, let bare = try? Message(tolerating: line) {
      parsed = Parsed(message: bare, line: bare.withUnsafeBytes { Array($0) })
    }
    return parsed
  }

  private func awaitsSetup(of node: Int) -> Bool { workloadDriver?.setup.awaits(node) ?? false }

  /// Whether a message is a node's answer to its `init` that nobody would recognize: the run would wait for one and end.
  private func isVainAnswer(_ message: Message, from node: Int) -> Bool {
    awaitsSetup(of: node) && message.inReplyTo == nil
      && context.clients.client(named: message.destination) != nil
  }

  /// Takes a line that breaks the protocol and that the network does not take.
  ///
  /// It ends the run unless the nodes are programs. It also does so if nothing is lost by that: while the node is being
  /// initialized, and when no operation has succeeded and no node is read any more. Who prints something beside each answer
  /// then learns of it at once.
  func refuse(_ failure: RunFailure, from node: Int) {
    guard hasPrograms, !awaitsSetup(of: node) else { return fail(failure) }
    oddLines.note(failure, isRead: false, at: context.relativeNow)
    oddLines.stopReading(node)
    context.history.append(
      UnreadOutput.entry(isRead: false, of: options.nodes[node], at: context.relativeNow))
    if oddLines.unread.count == options.nodes.count, progress.ok == 0 {
      fail(oddLines.firstUnread ?? failure)
    }
  }

  /// Reads the output of a node that is started again.
  func resumeReading(_ node: Int) {
    guard oddLines.unread.contains(node) else { return }
    oddLines.resumeReading(node)
    context.history.append(UnreadOutput.entry(isRead: true, of: options.nodes[node], at: context.relativeNow))
  }

  /// The line that a program is given: that of the message with its number as `id`, as Maelstrom writes it.
  static func numbered(_ line: [UInt8], _ id: Int) -> [UInt8] {
    var numbered: [UInt8] = []
    numbered.reserveCapacity(line.count + 32)
    numbered += #"{"id":"#.utf8
    numbered += String(id).utf8
    numbered.append(UInt8(ascii: ","))
    numbered += line.dropFirst()
    return numbered
  }
}
