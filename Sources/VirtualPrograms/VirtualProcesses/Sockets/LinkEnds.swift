import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyVirtualKernel

/// This process's ends of the connections between a node's programs and other nodes.
final class LinkEnds {
  private struct End {
    let descriptor: Int32
    /// The zeros that keep the program from writing.
    var filling: Int64
    /// What the watcher waits for; nil before it has the descriptor.
    var watched: (input: Bool, room: Bool)?
  }

  let world: ProgramWorld?
  private var ends: [Int: End] = [:]
  /// The epoll descriptor that ``takeReady()`` asks; -1 before the first link.
  private var watcher: Int32 = -1
  private var ready: [UInt64] = []
  /// The socket that programs' sockets are connected to. It is made when it is needed.
  private var listener: Int32 = -1
  /// Sends datagrams.
  private var sender: Int32 = -1
  private let prefix: String
  private var hasListener: Bool { listener >= 0 }

  init(_ world: ProgramWorld?) {
    self.world = world
    prefix = "eddy-\(System.processID)-\(world?.number ?? 0)-"
  }

  deinit {
    // Any order: each is closed.
    for end in ends.values { close(end.descriptor) }
    for descriptor in [listener, sender, watcher] where descriptor >= 0 { close(descriptor) }
  }

  private func close(_ descriptor: Int32) { _ = Descriptor(owning: descriptor) }

  // MARK: Names

  /// A socket's name in the real kernel.
  func text(of name: Int) -> String { prefix + String(name) }

  // MARK: Opening

  /// Connects a program's socket, of which this is a duplicate.
  func open(_ link: Int, from program: Int32) {
    if ends[link] == nil { connect(link, program) }
    ends[link]?.filling = eddy_socket_fill(program)
    watch(link, input: false, room: false)
  }

  private func connect(_ link: Int, _ program: Int32) {
    if !hasListener {
      listener = world.makeSocket(isStream: true)
      _ = eddy_socket_set_name(listener, prefix + "host")
      _ = eddy_socket_listen(listener)
    }
    _ = eddy_socket_connect(program, prefix + "host")
    let descriptor = eddy_socket_accept(listener)
    guard descriptor >= 0 else { return }
    ends[link] = End(descriptor: descriptor, filling: 0)
  }

  func open(_ link: Int, to listener: Int) -> Bool {
    let descriptor = world.makeSocket(isStream: true)
    guard descriptor >= 0, eddy_socket_connect(descriptor, text(of: listener)) >= 0
    else {
      if descriptor >= 0 { close(descriptor) }
      return false
    }
    ends[link] = End(descriptor: descriptor, filling: 0)
    watch(link, input: true, room: false)
    return true
  }

  func confirm(_ link: Int) {
    guard var end = ends[link] else { return }
    while end.filling > 0 {
      let count = withUnsafeTemporaryAllocation(byteCount: 1 << 16, alignment: 1) {
        eddy_socket_receive(end.descriptor, $0.baseAddress!, min($0.count, Int(end.filling)))
      }
      guard count > 0 else { break }
      end.filling -= count
    }
    ends[link] = end
    watch(link, input: true, room: false)
  }

  func close(_ link: Int) {
    guard let end = ends.removeValue(forKey: link) else { return }
    eddy_watcher_remove(watcher, end.descriptor)
    close(end.descriptor)
  }

  // MARK: Data

  func watch(_ link: Int, input: Bool, room: Bool) {
    guard let end = ends[link] else { return }
    if let watched = end.watched, watched == (input, room) { return }
    if watcher < 0 { watcher = eddy_watcher_make() }
    eddy_watcher_set(watcher, end.descriptor, UInt64(link), input, room, end.watched != nil)
    ends[link]?.watched = (input, room)
  }

  /// The links with something to do, in ascending order.
  func takeReady() -> [Int] {
    guard !ends.isEmpty else { return [] }
    if ready.count < ends.count { ready = Array(repeating: 0, count: 2 * ends.count) }
    let count = Int(eddy_watcher_take(watcher, &ready, Int32(ready.count)))
    return count > 0 ? ready[..<count].map(Int.init).sorted() : []
  }

  func hasOutput(_ link: Int) -> Bool { ends[link].map { eddy_socket_unread($0.descriptor) > 0 } ?? false }

  func read(_ link: Int, atMost count: Int) -> LinkInput {
    guard let end = ends[link] else { return .closed }
    var bytes: [UInt8] = []
    var result: Int64 = 0
    if count > 0 {
      bytes = [UInt8](unsafeUninitializedCapacity: count) { buffer, filled in
        result = eddy_socket_receive(end.descriptor, buffer.baseAddress!, buffer.count)
        filled = Int(max(0, result))
      }
    }
    if result > 0 { return .data(bytes) }
    if result == -Int64(Errno.wouldBlock.code) { return .nothing }
    if result < 0 { return .aborted }
    return eddy_socket_is_hung_up(end.descriptor) ? .closed : count > 0 ? .end : .nothing
  }

  func write(_ bytes: ArraySlice<UInt8>, to link: Int) -> Int {
    guard let end = ends[link] else { return bytes.count }
    let count = bytes.withUnsafeBytes { eddy_socket_send(end.descriptor, $0.baseAddress!, $0.count) }
    // Data for a closed socket is lost.
    return count >= 0 ? Int(count) : count == -Int64(Errno.wouldBlock.code) ? 0 : bytes.count
  }

  func endWriting(to link: Int) {
    if let end = ends[link] { _ = eddy_socket_shut(end.descriptor) }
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
    let descriptor = world.makeSocket(isStream: false)
    guard descriptor >= 0 else { return true }
    defer { close(descriptor) }
    return eddy_socket_connect(descriptor, text(of: name)) >= 0
  }

  private func send(_ datagram: [UInt8], to name: Int) -> Bool? {
    if sender < 0 { sender = world.makeSocket(isStream: false) }
    guard sender >= 0 else { return false }
    let result = datagram.withUnsafeBytes {
      eddy_socket_send_to(sender, text(of: name), $0.baseAddress, $0.count)
    }
    return result >= 0 ? true : result == -Int64(Errno.wouldBlock.code) ? false : nil
  }
}

extension ProgramWorld? {
  fileprivate func makeSocket(isStream: Bool) -> Int32 {
    self?.makeSocket(isStream: isStream) ?? eddy_socket_make(nil, isStream)
  }
}
