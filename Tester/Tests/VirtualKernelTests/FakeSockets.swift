import EddyVirtualKernel

/// Sockets and links without a kernel. A descriptor's number is its socket's identity.
struct FakeSockets {
  var names: [Int: Int32] = [:]
  var closed: Set<Int32> = []
  /// Whether /proc/net/unix can be read.
  var isListed = true
  /// Bytes that a program can read from its socket.
  var unread: [Int32: Int] = [:]
  /// What has come to a socket, by its name.
  var datagrams: [Int: [[UInt8]]] = [:]

  struct TCPConnection {
    /// What the program has written, and what it does next.
    var written: [SocketOutput] = []
    var received: [UInt8] = []
    var isConfirmed = false
    var hasEnded = false
    var isClosed = false
    var isAborted = false
    /// How many more bytes the program's socket takes.
    var room = 1 << 20
  }
  var links: [Int: TCPConnection] = [:]
}

extension FakeHost {
  func socket(_ descriptor: Int32, of process: VirtualProcess) -> SocketID? {
    descriptors[descriptor]?.file.kind == .stream ? SocketID(descriptor) : nil
  }

  func socket(_ descriptor: Int32, by thread: VirtualThread) -> SocketID? {
    socket(descriptor, of: thread.process)
  }

  func setName(_ name: Int, of descriptor: Int32, of process: VirtualProcess) {
    sockets.names[name] = descriptor
  }

  func unixSockets(_ process: VirtualProcess) -> [(line: Substring, id: SocketID?)]? {
    guard sockets.isListed else { return nil }
    return [("titles", nil)]
      + descriptors.keys.sorted().filter { !sockets.closed.contains($0) }.map { ("\($0)", SocketID($0)) }
  }

  func clearError(of descriptor: Int32, of process: VirtualProcess) {}

  func unreadCount(of descriptor: Int32, of process: VirtualProcess) -> Int {
    sockets.unread[descriptor] ?? 0
  }

  func write(_ bytes: [UInt8], into descriptor: Int32, of process: VirtualProcess) -> Int? { nil }

  func take(_ count: Int, from descriptor: Int32, of process: VirtualProcess, peeks: Bool) -> [UInt8] {
    []
  }

  func contents(of descriptor: Int32, of process: VirtualProcess, at place: Int, count: Int) -> [UInt8]? {
    nil
  }

  func setOption(_ name: Int32, to value: [UInt8], of descriptor: Int32, of process: VirtualProcess) {}

  func deliver(_ datagram: [UInt8], to name: Int) -> Bool? {
    guard let descriptor = sockets.names[name], !sockets.closed.contains(descriptor) else { return nil }
    sockets.datagrams[name, default: []].append(datagram)
    return true
  }

  func hasDatagramSocket(_ name: Int) -> Bool {
    sockets.names[name].map { !sockets.closed.contains($0) } ?? false
  }

  func open(_ link: Int, from descriptor: Int32, of process: VirtualProcess) {
    sockets.links[link] = .init()
  }

  func open(_ link: Int, to name: Int) -> Bool {
    guard let descriptor = sockets.names[name], !sockets.closed.contains(descriptor) else { return false }
    sockets.links[link] = .init(isConfirmed: true)
    return true
  }

  func abort(_ link: Int, _ socket: SocketID, through descriptor: Int32, of process: VirtualProcess) {
    sockets.links[link]?.isAborted = true
    close(link)
  }

  func confirm(_ link: Int) { sockets.links[link]?.isConfirmed = true }

  func takeReadyConnections() -> [Int] {
    sockets.links.keys.sorted().filter { sockets.links[$0]?.isClosed == false }
  }

  func hasOutput(_ link: Int) -> Bool { sockets.links[link]?.written.isEmpty == false }

  func read(_ link: Int, atMost count: Int) -> SocketOutput {
    guard let next = sockets.links[link]?.written.first else { return .nothing }
    guard case .data(let bytes) = next, bytes.count > count else {
      return sockets.links[link]!.written.removeFirst()
    }
    sockets.links[link]!.written[0] = .data(Array(bytes[count...]))
    return .data(Array(bytes[..<count]))
  }

  func write(_ bytes: ArraySlice<UInt8>, to link: Int) -> Int {
    let taken = bytes.prefix(sockets.links[link]?.room ?? 0)
    sockets.links[link]?.received += taken
    sockets.links[link]?.room -= taken.count
    return taken.count
  }

  func watch(_ link: Int, input: Bool, room: Bool) {}
  func endWriting(to link: Int) { sockets.links[link]?.hasEnded = true }
  func close(_ link: Int) { sockets.links[link]?.isClosed = true }
}
