/// Ancillary data of sendmsg(2) and recvmsg(2): struct cmsghdr and what follows it.
struct ControlMessage {
  /// Its level and its type, which are numbered as options are.
  var kind: SocketOption
  var data: [UInt8]

  private static let headerLength = 16

  private static func aligned(_ length: Int) -> Int { (length + 7) & ~7 }

  /// Reads the messages of a buffer; nil if one has an impossible length.
  static func all(in bytes: [UInt8]) -> [ControlMessage]? {
    var messages: [ControlMessage] = []
    var start = 0
    while start + headerLength <= bytes.count {
      let (length, level, type) = bytes.withUnsafeBytes {
        $0.loadUnaligned(fromByteOffset: start, as: (Int, Int32, Int32).self)
      }
      guard (headerLength...(bytes.count - start)).contains(length) else { return nil }
      let data = Array(bytes[(start + headerLength)..<(start + length)])
      messages.append(ControlMessage(kind: SocketOption(level, type), data: data))
      start += aligned(length)
    }
    return messages
  }

  /// Writes messages as far as there is room, as the kernel's put_cmsg does. Says whether any was cut or left out.
  static func bytes(of messages: [ControlMessage], room: Int) -> (bytes: [UInt8], isTruncated: Bool) {
    var bytes: [UInt8] = []
    var isTruncated = false
    for message in messages {
      let left = room - bytes.count
      let length = min(left, headerLength + message.data.count)
      if length < headerLength + message.data.count { isTruncated = true }
      guard length >= headerLength else { continue }
      bytes += withUnsafeBytes(of: (length, message.kind.level, message.kind.name), Array.init)
      bytes += message.data.prefix(length - headerLength)
      bytes += repeatElement(0, count: min(left, aligned(length)) - length)
    }
    return (bytes, isTruncated)
  }
}
