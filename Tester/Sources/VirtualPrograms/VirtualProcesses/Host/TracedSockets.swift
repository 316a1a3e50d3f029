import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyVirtualKernel

/// The real Unix sockets of a node's programs, and the tracer's ends of their connections.
final class TracedSockets: HostSockets {
  private struct End {
    let descriptor: Int32
    /// The zeros that keep the program from writing.
    var filling: Int64
    /// What the watcher waits for; nil before it has the descriptor.
    var watched: (input: Bool, room: Bool)?
  }

  private let host: TracedHost
  private let shared: SharedHost
  private let node: Int
  private var namespaces: Namespaces?
  private var ends: [Int: End] = [:]
  /// The epoll descriptor that ``takeReadyConnections()`` asks; -1 before the first connection.
  private var watcher: Int32 = -1
  private var ready: [UInt64] = []
  /// Most reads find nothing, and should not allocate.
  private var readBuffer: [UInt8] = []
  /// The socket that programs' sockets are connected to. It is made when it is needed.
  private var listener: Int32 = -1
  /// Sends datagrams.
  private var sender: Int32 = -1
  private let prefix: String
  private var hasListener: Bool { listener >= 0 }

  init(_ host: TracedHost, _ namespaces: Namespaces?, _ shared: SharedHost, node: Int) {
    self.shared = shared
    self.node = node
    self.host = host
    self.namespaces = namespaces
    prefix = "eddy-\(System.processID)-\(node)-"
  }

  deinit {
    // Any order: each is closed.
    for end in ends.values { close(end.descriptor) }
    for descriptor in [listener, sender, watcher] where descriptor >= 0 { close(descriptor) }
  }

  private func close(_ descriptor: Int32) { _ = Descriptor(owning: descriptor) }

  /// Continues in the network of a new container. All connections must be closed.
  func move(to namespaces: Namespaces) {
    for descriptor in [listener, sender] where descriptor >= 0 { close(descriptor) }
    listener = -1
    sender = -1
    self.namespaces = namespaces
  }

  // MARK: Names

  /// A socket's name in the real kernel.
  private func text(of name: Int) -> String { prefix + String(name) }

  // MARK: Opening

  func open(_ connection: Int, from fd: Int32, of process: VirtualProcess) {
    _ = host.withDuplicate(of: fd, in: process) { open(connection, from: $0) }
  }

  /// Connects a program's socket, of which `program` is a duplicate.
  private func open(_ connection: Int, from program: Int32) {
    if ends[connection] == nil { connect(connection, program) }
    ends[connection]?.filling = eddy_socket_fill(program)
    watch(connection, input: false, room: false)
  }

  private func connect(_ connection: Int, _ program: Int32) {
    if !hasListener {
      listener = namespaces.makeSocket(isStream: true)
      _ = eddy_socket_set_name(listener, prefix + "host")
      _ = eddy_socket_listen(listener)
    }
    _ = eddy_socket_connect(program, prefix + "host")
    let descriptor = eddy_socket_accept(listener)
    guard descriptor >= 0 else { return }
    ends[connection] = End(descriptor: descriptor, filling: 0)
  }

  func open(_ connection: Int, to listener: Int) -> Bool {
    let descriptor = namespaces.makeSocket(isStream: true)
    guard descriptor >= 0, eddy_socket_connect(descriptor, text(of: listener)) >= 0
    else {
      if descriptor >= 0 { close(descriptor) }
      return false
    }
    ends[connection] = End(descriptor: descriptor, filling: 0)
    watch(connection, input: true, room: false)
    return true
  }

  func confirm(_ connection: Int) {
    guard var end = ends[connection] else { return }
    while end.filling > 0 {
      let count = withUnsafeTemporaryAllocation(byteCount: 1 << 16, alignment: 1) {
        eddy_socket_receive(end.descriptor, $0.baseAddress!, min($0.count, Int(end.filling)))
      }
      guard count > 0 else { break }
      end.filling -= count
    }
    ends[connection] = end
    watch(connection, input: true, room: false)
  }

  func close(_ connection: Int) {
    guard let end = ends.removeValue(forKey: connection) else { return }
    eddy_watcher_remove(watcher, end.descriptor)
    close(end.descriptor)
  }

  func abort(_ connection: Int, _ socket: SocketID, through fd: Int32, of process: VirtualProcess) {
    _ = host.withDuplicate(of: fd, in: process) {
      // The descriptor may have been reused for another socket.
      guard eddy_socket_id($0) == Int64(socket) else { return }
      // With unread data in the tracer's end, the close becomes a reset.
      _ = eddy_socket_send($0, [0], 1)
    }
    close(connection)
  }

  // MARK: Data

  func watch(_ connection: Int, input: Bool, room: Bool) {
    guard let end = ends[connection] else { return }
    if let watched = end.watched, watched == (input, room) { return }
    if watcher < 0 { watcher = eddy_watcher_make() }
    eddy_watcher_set(watcher, end.descriptor, UInt64(connection), input, room, end.watched != nil)
    ends[connection]?.watched = (input, room)
  }

  /// The connections with something to do, in ascending order.
  func takeReadyConnections() -> [Int] {
    guard !ends.isEmpty else { return [] }
    if ready.count < ends.count { ready = Array(repeating: 0, count: 2 * ends.count) }
    let count = Int(eddy_watcher_take(watcher, &ready, Int32(ready.count)))
    return count > 0 ? ready[..<count].map(Int.init).sorted() : []
  }

  func hasOutput(_ connection: Int) -> Bool {
    ends[connection].map { eddy_socket_unread($0.descriptor) > 0 } ?? false
  }

  func read(_ connection: Int, atMost count: Int) -> SocketOutput {
    guard let end = ends[connection] else { return .closed }
    var result: Int64 = 0
    if count > 0 {
      if readBuffer.count < count { readBuffer = Array(repeating: 0, count: count) }
      result = eddy_socket_receive(end.descriptor, &readBuffer, count)
    }
    if result > 0 { return .data(Array(readBuffer[..<Int(result)])) }
    if result == -Int64(Errno.wouldBlock.code) { return .nothing }
    if result < 0 { return .closedWithUnreadData }
    return eddy_socket_is_hung_up(end.descriptor) ? .closed : count > 0 ? .endOfFile : .nothing
  }

  func write(_ bytes: ArraySlice<UInt8>, to connection: Int) -> Int {
    guard let end = ends[connection] else { return bytes.count }
    let count = bytes.withUnsafeBytes { eddy_socket_send(end.descriptor, $0.baseAddress!, $0.count) }
    // Data for a closed socket is lost.
    return count >= 0 ? Int(count) : count == -Int64(Errno.wouldBlock.code) ? 0 : bytes.count
  }

  func endWriting(to connection: Int) {
    if let end = ends[connection] { _ = eddy_socket_shut(end.descriptor) }
  }

  /// Returns whether the program's socket has room; nil if it is closed.
  func deliver(_ datagram: [UInt8], to name: Int) -> Bool? {
    let hasRoom = send(datagram, to: name)
    guard hasRoom == false, sender >= 0 else { return hasRoom }
    // Datagrams count against their sender's buffer until they are read, whichever socket they are for.
    close(sender)
    sender = -1
    return send(datagram, to: name)
  }

  func hasDatagramSocket(_ name: Int) -> Bool {
    let descriptor = namespaces.makeSocket(isStream: false)
    guard descriptor >= 0 else { return true }
    defer { close(descriptor) }
    return eddy_socket_connect(descriptor, text(of: name)) >= 0
  }

  private func send(_ datagram: [UInt8], to name: Int) -> Bool? {
    if sender < 0 { sender = namespaces.makeSocket(isStream: false) }
    guard sender >= 0 else { return false }
    let result = datagram.withUnsafeBytes {
      eddy_socket_send_to(sender, text(of: name), $0.baseAddress, $0.count)
    }
    return result >= 0 ? true : result == -Int64(Errno.wouldBlock.code) ? false : nil
  }
}

// MARK: - The programs' ends

extension TracedSockets {
  func socket(_ fd: Int32, of process: VirtualProcess) -> SocketID? { host.socket(fd, of: process) }

  func socket(_ fd: Int32, by thread: VirtualThread) -> SocketID? { host.socket(fd, by: thread) }

  func setName(_ name: Int, of fd: Int32, of process: VirtualProcess) {
    _ = host.withDuplicate(of: fd, in: process) { eddy_socket_set_name($0, text(of: name)) }
  }

  func unixSockets(_ process: VirtualProcess) -> [(line: Substring, id: SocketID?)]? {
    // The columns are: slot, references, protocol, flags, type, state, inode, name.
    guard let table = try? FileSystem.bytes(of: "/proc/\(process.id)/net/unix") else { return nil }
    return String(decoding: table, as: UTF8.self).split(separator: "\n").map { line in
      let fields = line.split(separator: " ", maxSplits: 7)
      return (line, fields.count > 6 ? SocketID(fields[6]) : nil)
    }
  }

  func didBindSocket(at path: String, by thread: VirtualThread, wallTime: Int) {
    shared.didBindSocket(at: path, by: thread, of: node, wallTime: wallTime)
  }

  func mayReachSocket(at path: String, by thread: VirtualThread) -> Bool {
    shared.mayReachSocket(at: path, by: thread, of: node)
  }

  func clearError(of fd: Int32, of process: VirtualProcess) {
    _ = host.withDuplicate(of: fd, in: process) { eddy_socket_error($0) }
  }

  func unreadCount(of fd: Int32, of process: VirtualProcess) -> Int {
    Int(max(0, host.withDuplicate(of: fd, in: process) { eddy_socket_unread($0) } ?? 0))
  }

  func write(_ bytes: [UInt8], into fd: Int32, of process: VirtualProcess) -> Int? {
    let result = host.withDuplicate(of: fd, in: process) { eddy_socket_send($0, bytes, bytes.count) } ?? 0
    return result == -Int64(Errno.wouldBlock.code) ? nil : Int(max(0, result))
  }

  func take(_ count: Int, from fd: Int32, of process: VirtualProcess, peeks: Bool) -> [UInt8] {
    let receive = peeks ? eddy_socket_peek : eddy_socket_receive
    return host.bytes(count, from: fd, of: process) { receive($0, $1, count) } ?? []
  }

  func setOption(_ name: Int32, to value: [UInt8], of fd: Int32, of process: VirtualProcess) {
    _ = host.withDuplicate(of: fd, in: process) { eddy_socket_set_option($0, name, value, value.count) }
  }
}

extension Namespaces? {
  fileprivate func makeSocket(isStream: Bool) -> Int32 {
    self?.makeSocket(isStream: isStream) ?? eddy_socket_make(nil, isStream)
  }
}
