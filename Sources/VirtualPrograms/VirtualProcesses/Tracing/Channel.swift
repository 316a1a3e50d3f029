import EddyEventLoop

/// A pipe for packets between two processes, one of which was forked from the other after this was made.
///
/// Each process keeps one end and lets go of the other, so that it notices when the other process has ended.
enum Channel {
  final class Sender {
    private let pipe: Descriptor

    init(_ pipe: consuming Descriptor) { self.pipe = pipe }

    func send(_ packet: Packet) throws {
      var whole = Packet()
      whole.put(bytes: packet.bytes)
      try whole.bytes.withUnsafeBytes { try pipe.writeAll($0) }
    }
  }

  final class Receiver {
    private let pipe: Descriptor

    init(_ pipe: consuming Descriptor) { self.pipe = pipe }

    /// Waits for the next packet. Nil if the sender has ended.
    func receive() throws -> Packet? {
      guard let length = try read(MemoryLayout<Int>.size) else { return nil }
      var header = Packet(length)
      return try read(header.take()).map { Packet($0) }
    }

    private func read(_ count: Int) throws -> [UInt8]? {
      var bytes = [UInt8](repeating: 0, count: count)
      var filled = 0
      while filled < count {
        let read = try bytes.withUnsafeMutableBytes {
          try pipe.read(into: UnsafeMutableRawBufferPointer(rebasing: $0[filled...]))
        }
        guard let read, read > 0 else { return nil }
        filled += read
      }
      return bytes
    }
  }

  static func open() throws(Errno) -> (Sender, Receiver) {
    let pipe = try Pipe()
    return (Sender(pipe.writeEnd), Receiver(pipe.readEnd))
  }
}
