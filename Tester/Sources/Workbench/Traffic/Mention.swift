package import EddyNetwork
import EddyWire

/// A segment or a datagram that contains a token, and the call to which it belongs.
package struct Mention {
  /// The first copy that arrived, or else the last one that was sent.
  package fileprivate(set) var message: MessageRecord
  /// The request, such as `SADD orders 17`. In an unknown protocol, it is the text around the token.
  package fileprivate(set) var command: String
  /// Whether the token is in the reply to ``command``, and not in the request.
  package fileprivate(set) var isReply: Bool = false
  /// Whether a reply shows that the request reached the program, and whether the protocol requires one that did not come.
  package fileprivate(set) var isAnswered: Bool = false
  package fileprivate(set) var lacksAnswer: Bool = false
  /// A short form of the reply that the sender of the request received; nil if there is none.
  package fileprivate(set) var answer: String?
  /// The `id` of the first message of the call in the other direction.
  package fileprivate(set) var counterpart: Int?
  /// A command such as `SELECT 1` that set up the caller's first connection to this port, but not this one.
  package fileprivate(set) var omittedSetup: String?
}

/// Searches the traffic of sockets for tokens, including the segments that were lost.
package final class MentionSearch {
  private struct Hit {
    var mention: Mention
    let connection: ConnectionReader?
    /// The index of its call on the connection.
    let call: Int
  }

  /// A segment, apart from its retransmissions, and the index of a token.
  private struct Origin: Hashable {
    let stream: [String]
    let number: Int
    let token: Int
  }

  /// A token may begin in an earlier segment.
  private static let overlap: Int = 128

  private let tokens: [Token]
  private let reader: TCPReader = TCPReader([])
  private var hits: [[Hit]]
  private var hitIndices: [Origin: Int] = [:]
  private var tails: [[String]: (number: Int, bytes: [UInt8])] = [:]
  private var sessions: SessionSettings = SessionSettings([])

  /// - Complexity: O(tokens × length of the messages).
  package init(for tokens: [Token], in messages: some Sequence<MessageRecord>) {
    self.tokens = tokens
    hits = tokens.map { _ in [] }
    guard !tokens.isEmpty else { return }
    for record in messages { add(record) }
    sessions = SessionSettings(reader.finish())
  }

  /// The mentions of the token with this index, in the order of sending. A call counts once, unless a part of it was lost.
  package func mentions(ofToken index: Int) -> [Mention] {
    var seen: Set<[Int]> = []
    return hits[index].compactMap { (hit: Hit) -> Mention? in
      guard let call = hit.connection?.calls[hit.call] else { return hit.mention }
      var mention: Mention = hit.mention
      let isRequest: Bool = mention.message.source == call.caller
      let isUnderstood: Bool = call.wire != .opaque && (isRequest || !call.precedesPushes)
      let identity: [Int] = [call.connection, hit.call, mention.message.received.isEmpty ? 0 : 1]
      guard !isUnderstood || seen.insert(identity).inserted else { return nil }
      if isRequest { (mention.isAnswered, mention.answer) = (!call.answerBytes.isEmpty, call.shortAnswer) }
      guard isUnderstood else { return mention }
      mention.lacksAnswer = isRequest && !mention.isAnswered
      mention.counterpart = call.writes.first { $0.isRequest != isRequest }?.messages.first
      mention.isReply = !isRequest
      mention.command = call.command(with: tokens[index])
      mention.omittedSetup = sessions.missing(before: call)
      return mention
    }
  }

  private func add(_ record: MessageRecord) {
    let connection: ConnectionReader? = reader.add(record)
    let segment: Message = record.parsed
    guard let (_, from, to) = segment.segmentHeader, let payload = segment.payload else { return }
    // A host that has restarted uses the same ports again.
    let stream: [String] = [from, to, String(connection?.id ?? record.id)]
    let number: Int = (try? segment.integer("number")) ?? 0
    let tail: [UInt8] = tails[stream].flatMap { $0.number + 1 == number ? $0.bytes : nil } ?? []
    let joined: [UInt8] = tail + payload
    if number > tails[stream]?.number ?? 0 { tails[stream] = (number, joined.suffix(Self.overlap)) }
    for (index, token) in tokens.enumerated() {
      let origin: Origin = Origin(stream: stream, number: number, token: index)
      if let first = hitIndices[origin] {
        let earlier: MessageRecord = hits[index][first].mention.message
        // The fault `cut` sends a part of a write under the same number.
        let isCopy: Bool = payload == earlier.parsed.payload || token.occurs(in: payload)
        if isCopy, earlier.received.isEmpty { hits[index][first].mention.message = record }
        continue
      }
      let seam: [UInt8] = Array(joined.prefix(tail.count + Self.overlap))
      let isSplit: Bool = token.range(in: seam).map { $0.upperBound > tail.count } ?? false
      guard let text = payload.text(around: token) ?? (isSplit ? seam.text(around: token) : nil) else {
        continue
      }
      hitIndices[origin] = hits[index].count
      let mention: Mention = Mention(message: record, command: text)
      hits[index].append(Hit(mention: mention, connection: connection, call: connection?.calls.count ?? 0))
    }
  }
}

/// The commands that change what later requests on their connection mean.
private struct SessionSettings {
  private var byConnection: [Int: String] = [:]
  /// By caller and server.
  private var firstConnections: [[String]: Int] = [:]

  init(_ calls: [TCPCall]) {
    for call in calls where !call.requestBytes.isEmpty {
      if firstConnections[Self.pair(call)] == nil { firstConnections[Self.pair(call)] = call.connection }
      if byConnection[call.connection] == nil { byConnection[call.connection] = call.setting }
    }
  }

  func missing(before call: TCPCall) -> String? {
    byConnection[call.connection] == nil
      ? firstConnections[Self.pair(call)].flatMap { byConnection[$0] } : nil
  }

  private static func pair(_ call: TCPCall) -> [String] { [call.caller, call.callee, String(call.port)] }
}
