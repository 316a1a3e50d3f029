import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyVirtualKernel

extension TracedMachine {
  func socket(_ descriptor: Int32, of process: VirtualProcess) -> SocketID? {
    with(descriptor, of: process) { eddy_socket_id($0) }.flatMap { $0 < 0 ? nil : SocketID($0) }
  }

  func setName(_ name: Int, of descriptor: Int32, of process: VirtualProcess) {
    _ = with(descriptor, of: process) { eddy_socket_set_name($0, links.text(of: name)) }
  }

  func unixSockets(_ process: VirtualProcess) -> [(line: Substring, id: SocketID?)]? {
    // A line for each: slot, references, protocol, flags, type, state, inode, name.
    guard let table = try? FileSystem.bytes(of: "/proc/\(process.id)/net/unix") else { return nil }
    return String(decoding: table, as: UTF8.self).split(separator: "\n").map { line in
      let fields = line.split(separator: " ", maxSplits: 7)
      return (line, fields.count > 6 ? SocketID(fields[6]) : nil)
    }
  }

  func clearError(of descriptor: Int32, of process: VirtualProcess) {
    _ = with(descriptor, of: process) { eddy_socket_error($0) }
  }

  func unreadCount(of descriptor: Int32, of process: VirtualProcess) -> Int {
    Int(max(0, with(descriptor, of: process) { eddy_socket_unread($0) } ?? 0))
  }

  func write(_ bytes: [UInt8], into descriptor: Int32, of process: VirtualProcess) -> Int? {
    let result = with(descriptor, of: process) { eddy_socket_send($0, bytes, bytes.count) } ?? 0
    return result == -Int64(Errno.wouldBlock.code) ? nil : Int(max(0, result))
  }

  func take(_ count: Int, from descriptor: Int32, of process: VirtualProcess, leavesThem: Bool) -> [UInt8] {
    let receive = leavesThem ? eddy_socket_peek : eddy_socket_receive
    return bytes(count, descriptor, process) { receive($0, $1, count) } ?? []
  }

  func contents(of descriptor: Int32, of process: VirtualProcess, at place: Int, count: Int) -> [UInt8]? {
    bytes(count, descriptor, process) { eddy_socket_read_file($0, $1, count, Int64(place)) }
  }

  /// The bytes, at most `count`, that a call reads from a program's descriptor; nil for an error.
  private func bytes(
    _ count: Int, _ descriptor: Int32, _ process: VirtualProcess,
    _ read: (Int32, UnsafeMutableRawPointer) -> Int64
  ) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: max(1, count))
    guard let found = with(descriptor, of: process, { read($0, &bytes) }), found >= 0 else { return nil }
    bytes.removeLast(bytes.count - Int(found))
    return bytes
  }

  func setOption(_ name: Int32, to value: [UInt8], of descriptor: Int32, of process: VirtualProcess) {
    _ = with(descriptor, of: process) { eddy_socket_set_option($0, name, value, value.count) }
  }

  func deliver(_ datagram: [UInt8], to name: Int) -> Bool? { links.deliver(datagram, to: name) }
  func hasDatagramSocket(_ name: Int) -> Bool { links.hasDatagramSocket(name) }

  // MARK: Links

  func open(_ link: Int, from descriptor: Int32, of process: VirtualProcess) {
    _ = with(descriptor, of: process) { links.open(link, from: $0) }
  }

  func abort(_ link: Int, _ socket: SocketID, through descriptor: Int32, of process: VirtualProcess) {
    _ = with(descriptor, of: process) {
      // The number may have become another socket's.
      guard eddy_socket_id($0) == Int64(socket) else { return }
      // Unread data in this process's end makes the close a reset.
      _ = eddy_socket_send($0, [0], 1)
    }
    links.close(link)
  }

  func open(_ link: Int, to name: Int) -> Bool { links.open(link, to: name) }
  func confirm(_ link: Int) { links.confirm(link) }
  func takeReadyLinks() -> [Int] { links.takeReady() }
  func hasOutput(_ link: Int) -> Bool { links.hasOutput(link) }
  func read(_ link: Int, atMost count: Int) -> LinkInput { links.read(link, atMost: count) }
  func write(_ bytes: ArraySlice<UInt8>, to link: Int) -> Int { links.write(bytes, to: link) }
  func watch(_ link: Int, input: Bool, room: Bool) { links.watch(link, input: input, room: room) }
  func endWriting(to link: Int) { links.endWriting(to: link) }
  func close(_ link: Int) { links.close(link) }
}
