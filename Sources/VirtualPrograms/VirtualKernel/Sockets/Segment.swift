import EddyWire

/// The unit of transport between the sockets of two hosts. It travels as a message between their nodes.
struct Segment: Equatable {
  enum Content: Equatable {
    /// Asks for a connection.
    case connect
    case accept
    case data([UInt8])
    /// The sender has no more data.
    case end
    /// There is no such connection, or no longer.
    case reset
    /// So many bytes more may be sent.
    case window(Int)
    /// Asks whether the other end is there.
    case question
    case answer
    /// Data of UDP, which belongs to no connection.
    case datagram([UInt8])
  }

  var from: SocketAddress
  var to: SocketAddress
  /// Its place among those of its connection and direction.
  var number = 0
  var content: Content
  /// The number of times that it was sent before.
  var repetition = 0
  /// Those of a datagram.
  var marks = PacketMarks()
}

// MARK: - As a message

extension Segment {
  private enum Kind: String { case connect, accept, data, end, reset, window, question, answer, datagram }

  private var kind: Kind {
    switch content {
    case .connect: .connect
    case .accept: .accept
    case .data: .data
    case .end: .end
    case .reset: .reset
    case .window: .window
    case .question: .question
    case .answer: .answer
    case .datagram: .datagram
    }
  }

  /// The line of a message from one node to another, without newline:
  ///
  ///     {"src":"n0","dest":"n1","body":{"type":"GET /health","tcp":"data","from":"10.0.0.1:32768",
  ///       "to":"10.0.0.2:2380","number":1,"text":"GET /health HTTP/1.1\r\n"}}
  ///
  /// Its type says what it is about. Data that is no text is in base64, as `bytes`.
  ///
  /// - Parameter packet: A packet that has the segment in it, in base64 too, instead of `bytes`.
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
          if repetition > 0 { body.field("repetition", repetition) }
          switch content {
          case .data(let bytes), .datagram(let bytes):
            if let text = Self.text(bytes) {
              body.field("text", text)
            } else if packet == nil {
              body.field("bytes", bytes.base64)
            }
          case .window(let count): body.field("count", count)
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

  /// Reads a line that ``line(from:to:packet:)`` has written; nil for any other.
  init?(_ line: [UInt8]) {
    guard let message = try? Message(parsing: line), let kind = try? Kind(rawValue: message.string("tcp")),
      let from = try? SocketAddress(Substring(message.string("from"))),
      let to = try? SocketAddress(Substring(message.string("to"))),
      let number = try? message.integer("number")
    else { return nil }
    let content: Content
    switch kind {
    case .connect: content = .connect
    case .accept: content = .accept
    case .end: content = .end
    case .reset: content = .reset
    case .question: content = .question
    case .answer: content = .answer
    case .window:
      guard let count = try? message.integer("count") else { return nil }
      content = .window(count)
    case .data, .datagram:
      let text = (try? message.string("text")).map { Array($0.utf8) }
      guard let bytes = text ?? (try? message.string("bytes")).flatMap({ [UInt8](base64: $0) }) else {
        return nil
      }
      content = kind == .data ? .data(bytes) : .datagram(bytes)
    }
    self.init(from: from, to: to, number: number, content: content)
    repetition = (try? message.integer("repetition")) ?? 0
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
