import EddyWire

/// An IPv4 packet, as a message between the nodes that are its sender and its receiver.
package struct InternetPacket {
  private let bytes: [UInt8]
  private let segment: Segment
  private let hosts: Hosts

  /// Reads a packet; nil if it is none, or not from one node to another.
  package init?(_ bytes: [UInt8], among hosts: Hosts) {
    guard bytes.count >= 20, bytes[0] >> 4 == 4, case let start = Int(bytes[0] & 15) * 4,
      bytes.count >= start + 8
    else {
      return nil
    }
    func number(_ offset: Int, _ length: Int) -> Int {
      bytes[offset..<(offset + length)].reduce(0) { $0 << 8 | Int($1) }
    }
    func address(_ offset: Int, port: Int) -> SocketAddress {
      SocketAddress(host: InternetAddress(UInt32(number(offset, 4))), port: UInt16(port))
    }
    let `protocol` = bytes[9]
    let hasPorts = `protocol` == IPPROTO_TCP || `protocol` == IPPROTO_UDP
    segment = Segment(
      from: address(12, port: hasPorts ? number(start, 2) : 0),
      to: address(16, port: hasPorts ? number(start + 2, 2) : 0),
      number: `protocol` == IPPROTO_TCP && bytes.count >= start + 20 ? number(start + 4, 4) : 0,
      content: Self.content(bytes[start...], of: `protocol`))
    guard hosts.node(at: segment.from.host) != nil, hosts.node(at: segment.to.host) != nil else { return nil }
    self.bytes = bytes
    self.hosts = hosts
  }

  private static func content(_ body: ArraySlice<UInt8>, of protocol: UInt8) -> Segment.Content {
    guard `protocol` == IPPROTO_TCP, body.count >= 20 else { return .datagram(Array(body.dropFirst(8))) }
    let flags = body[body.startIndex + 13]
    let data = body.dropFirst(Int(body[body.startIndex + 12] >> 4) * 4)
    let (fin, syn, rst, ack): (UInt8, UInt8, UInt8, UInt8) = (0x01, 0x02, 0x04, 0x10)
    if flags & rst != 0 { return .rst }
    if flags & syn != 0 { return flags & ack != 0 ? .synAck : .syn }
    if !data.isEmpty { return .data(Array(data)) }
    return flags & fin != 0 ? .fin : .windowUpdate(0)
  }

  package var source: Int { hosts.node(at: segment.from.host)! }
  package var destination: Int { hosts.node(at: segment.to.host)! }

  /// The line of a message, without newline, which has the whole packet.
  package var line: [UInt8] {
    segment.line(from: hosts.names[source], to: hosts.names[destination], packet: bytes)
  }

  /// The packet in such a line.
  package static func bytes(in line: [UInt8]) -> [UInt8]? {
    guard let message = try? Message(parsing: line), let text = try? message.string("packet") else {
      return nil
    }
    return [UInt8](base64: text)
  }
}
