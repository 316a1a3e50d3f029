import EddyTraffic
import EddyWire

/// A TCP segment or a UDP datagram. It travels as a message between two nodes.
struct Segment: Equatable {
  enum Content: Equatable {
    case syn, synAck, fin, rst
    case data([UInt8])
    /// The receiver has made room for this many more bytes.
    case windowUpdate(Int)
    case keepAliveProbe, keepAliveAck
    case datagram([UInt8])
  }

  /// The ``number`` of a segment that is processed whenever it arrives.
  static let unordered = -1

  var from: SocketAddress
  var to: SocketAddress
  /// The sequence number, which counts segments rather than bytes.
  var number = 0
  var content: Content
  /// The number of times that the segment was sent before.
  var retransmission = 0
  /// In a SYN, the number of the sender's power losses. It stands in for TCP's initial sequence number.
  var bootCount = 0
  /// The header fields of a datagram.
  var marks = PacketMarks()

  /// The length of its IPv4 packet, with headers that have no options.
  var packetLength: Int {
    switch content {
    case .data(let bytes): 40 + bytes.count
    case .datagram(let bytes): 28 + bytes.count
    default: 40
    }
  }
}

// MARK: - As a message

extension Segment {
  /// The raw values are part of the format of stored runs.
  private enum Kind: String {
    case syn = "connect"
    case synAck = "accept"
    case fin = "end"
    case rst = "reset"
    case windowUpdate = "window"
    case keepAliveProbe = "question"
    case keepAliveAck = "answer"
    case data, datagram
  }

  private var kind: Kind {
    switch content {
    case .syn: .syn
    case .synAck: .synAck
    case .data: .data
    case .fin: .fin
    case .rst: .rst
    case .windowUpdate: .windowUpdate
    case .keepAliveProbe: .keepAliveProbe
    case .keepAliveAck: .keepAliveAck
    case .datagram: .datagram
    }
  }

  /// A short description, which similar segments share. Diagrams first hide those that begin with `tcp `,
  /// except resets.
  var label: String {
    switch content {
    case .syn, .synAck, .fin, .rst, .windowUpdate: "tcp " + kind.rawValue
    case .keepAliveProbe, .keepAliveAck: "tcp keep-alive"
    case .datagram: "udp"
    case .data(let bytes): ProtocolReader.label(of: bytes, from: from.port, to: to.port) ?? "tcp"
    }
  }

  /// The line of a message from one node to another, without newline:
  ///
  ///     {"src":"n0","dest":"n1","body":{"type":"GET /health","tcp":"data","from":"10.0.0.1:32768",
  ///       "to":"10.0.0.2:2380","number":1,"text":"GET /health HTTP/1.1\r\n"}}
  ///
  /// `type` is the label in diagrams. Data that is not text is in `bytes`, in base64.
  ///
  /// - Parameter packet: The real IP packet that contains the segment. It replaces `bytes`.
  func line(from source: String, to destination: String, packet: [UInt8]? = nil) -> [UInt8] {
    var writer = JSONWriter()
    writer.object {
      $0.field("src", source)
      $0.field("dest", destination)
      $0.field("body") {
        $0.object { body in
          body.field("type", label)
          body.field("tcp", kind.rawValue)
          body.field("from", from.description)
          body.field("to", to.description)
          body.field("number", number)
          if retransmission > 0 { body.field("repetition", retransmission) }
          if bootCount > 0 { body.field("boot", bootCount) }
          switch content {
          case .data(let bytes), .datagram(let bytes):
            if let text = Self.text(bytes) {
              body.field("text", text)
            } else if packet == nil {
              body.field("bytes", bytes.base64)
            }
          case .windowUpdate(let count): body.field("count", count)
          default: break
          }
          if marks != PacketMarks() {
            body.field("ttl", Int(marks.hopLimit))
            body.field("tos", Int(marks.trafficClass))
          }
          if let packet { body.field("packet", packet.base64) }
        }
      }
    }
    return writer.bytes
  }

  /// Reads a message that ``line(from:to:packet:)`` has written; nil for any other.
  init?(message: Message) {
    guard let kind = try? Kind(rawValue: message.string("tcp")),
      let from = try? SocketAddress(Substring(message.string("from"))),
      let to = try? SocketAddress(Substring(message.string("to"))),
      let number = try? message.integer("number")
    else { return nil }
    let content: Content
    switch kind {
    case .syn: content = .syn
    case .synAck: content = .synAck
    case .fin: content = .fin
    case .rst: content = .rst
    case .keepAliveProbe: content = .keepAliveProbe
    case .keepAliveAck: content = .keepAliveAck
    case .windowUpdate:
      guard let count = try? message.integer("count") else { return nil }
      content = .windowUpdate(count)
    case .data, .datagram:
      guard let bytes = message.payload else { return nil }
      content = kind == .data ? .data(bytes) : .datagram(bytes)
    }
    self.init(from: from, to: to, number: number, content: content)
    retransmission = (try? message.optionalInteger("repetition")) ?? 0
    if kind == .syn { bootCount = (try? message.optionalInteger("boot")) ?? 0 }
    if kind == .datagram, let hopLimit = try? message.integer("ttl"),
      let trafficClass = try? message.integer("tos")
    {
      marks = PacketMarks(hopLimit: UInt8(clamping: hopLimit), trafficClass: UInt8(clamping: trafficClass))
    }
  }

  /// The bytes as text, if people can read them.
  private static func text(_ bytes: [UInt8]) -> String? {
    let isReadable = bytes.allSatisfy { $0 >= 0x20 && $0 != 0x7F || $0 == 0x0A || $0 == 0x0D || $0 == 0x09 }
    return isReadable ? String(validating: bytes, as: UTF8.self) : nil
  }
}
