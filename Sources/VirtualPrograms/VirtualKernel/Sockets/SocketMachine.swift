/// The socket model's access to the real kernel, in which each internet socket is a Unix socket.
///
/// This process has the other end of a connected socket: see ``Link``.
package protocol SocketMachine: AnyObject {
  /// The socket that a descriptor is open on; nil if it is none.
  func socket(_ descriptor: Int32, of process: VirtualProcess) -> SocketID?

  /// The socket that the descriptor of a thread's call is open on; nil if it is none.
  func socket(_ descriptor: Int32, by thread: VirtualThread) -> SocketID?

  /// Gives a socket the name by which ``open(_:to:)`` and ``deliver(_:to:)`` find it.
  func setName(_ name: Int, of descriptor: Int32, of process: VirtualProcess)

  /// All Unix sockets of the process's host, as /proc/net/unix lists them below a line of titles; nil if that cannot be read.
  func unixSockets(_ process: VirtualProcess) -> [(line: Substring, id: SocketID?)]?

  /// Clears the error of the real socket.
  func clearError(of descriptor: Int32, of process: VirtualProcess)

  /// The number of bytes that a program can read from a socket.
  func unreadCount(of descriptor: Int32, of process: VirtualProcess) -> Int

  /// Writes bytes into a program's socket as the program would, without waiting. Returns how many; nil if it has no room,
  /// and 0 if the other end is closed.
  func write(_ bytes: [UInt8], into descriptor: Int32, of process: VirtualProcess) -> Int?

  /// Reads at most `count` bytes from a program's socket, without waiting.
  func take(_ count: Int, from descriptor: Int32, of process: VirtualProcess, leavesThem: Bool) -> [UInt8]

  /// Reads at most `count` bytes at a place of a program's file; nil if it is none that can be read so.
  func contents(of descriptor: Int32, of process: VirtualProcess, at place: Int, count: Int) -> [UInt8]?

  /// Sets an option of SOL_SOCKET of the real socket.
  func setOption(_ name: Int32, to value: [UInt8], of descriptor: Int32, of process: VirtualProcess)

  /// Gives a datagram to a program's socket. Returns whether that has room; nil if it is closed.
  func deliver(_ datagram: [UInt8], to name: Int) -> Bool?

  /// Whether a program still has the socket of UDP with this name.
  func hasDatagramSocket(_ name: Int) -> Bool

  // MARK: Links

  /// Connects a program's socket to this process, unless the link is open still. It cannot be written until ``confirm(_:)``.
  func open(_ link: Int, from descriptor: Int32, of process: VirtualProcess)

  /// Connects this process to a listening socket. Returns whether that listens, and has room.
  func open(_ link: Int, to name: Int) -> Bool

  func confirm(_ link: Int)

  /// The links that a program has written to or closed, or that have room again, in order.
  func takeReadyLinks() -> [Int]

  /// Whether a program has written something that ``read(_:atMost:)`` has not read.
  func hasOutput(_ link: Int) -> Bool

  /// Reads a program's output, at most `count` bytes.
  func read(_ link: Int, atMost count: Int) -> LinkInput

  /// Writes as many of the bytes as there is room for. Returns their number.
  func write(_ bytes: ArraySlice<UInt8>, to link: Int) -> Int

  /// Sets whether ``takeReadyLinks()`` names the link when a program has written to it, and when it has room.
  func watch(_ link: Int, input: Bool, room: Bool)

  /// Ends the data that the program can read.
  func endWriting(to link: Int)

  func close(_ link: Int)

  /// Closes a link so that the program's socket shows an error. The socket was last seen as this descriptor.
  func abort(_ link: Int, _ socket: SocketID, through descriptor: Int32, of process: VirtualProcess)
}

extension SocketMachine {
  /// All sockets of the process's host that a program still has; nil if that cannot be told.
  func openSockets(_ process: VirtualProcess) -> Set<SocketID>? {
    unixSockets(process).map { Set($0.compactMap(\.id)) }
  }
}

/// The result of reading from a link.
package enum LinkInput: Equatable, Sendable {
  case data([UInt8])
  case nothing
  /// The program writes no more.
  case end
  /// It has closed its socket, or has ended.
  case closed
  /// The program has closed its socket, or has ended, without having read all.
  case aborted
}
