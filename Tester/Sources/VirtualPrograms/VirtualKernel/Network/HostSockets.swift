/// The network stack's access to the real Unix sockets that stand in for internet sockets.
///
/// The tracer holds the other end of each connected socket. That end is known by the number of its ``TCPConnection``.
package protocol HostSockets: AnyObject {
  // MARK: A program's sockets

  /// Nil if the descriptor is not a socket.
  func socket(_ fd: Int32, of process: VirtualProcess) -> SocketID?

  /// The socket behind the descriptor of a thread's call. Nil if the descriptor is not a socket.
  func socket(_ fd: Int32, by thread: VirtualThread) -> SocketID?

  /// Binds a socket to the name by which ``open(_:to:)`` and ``deliver(_:to:)`` find it.
  func setName(_ name: Int, of fd: Int32, of process: VirtualProcess)

  /// The lines of `/proc/net/unix` in a process's network namespace. Nil if the file cannot be read.
  func unixSockets(_ process: VirtualProcess) -> [(line: Substring, id: SocketID?)]?

  func clearError(of fd: Int32, of process: VirtualProcess)

  /// `FIONREAD`.
  func unreadCount(of fd: Int32, of process: VirtualProcess) -> Int

  /// Writes to a socket in place of its program, without blocking. Returns the number of bytes written, nil if the socket
  /// has no room, or 0 if the other end is closed.
  func write(_ bytes: [UInt8], into fd: Int32, of process: VirtualProcess) -> Int?

  /// Reads at most `count` bytes from a socket in place of its program, without blocking.
  func take(_ count: Int, from fd: Int32, of process: VirtualProcess, peeks: Bool) -> [UInt8]

  /// Sets an option of `SOL_SOCKET`.
  func setOption(_ name: Int32, to value: [UInt8], of fd: Int32, of process: VirtualProcess)

  /// Sends a datagram to a program's socket. Returns whether the socket has room, or nil if it is closed.
  func deliver(_ datagram: [UInt8], to name: Int) -> Bool?

  /// Whether the UDP socket with this name is still open.
  func hasDatagramSocket(_ name: Int) -> Bool

  /// Records that a program has bound a Unix socket to a path.
  func didBindSocket(at path: String, by thread: VirtualThread, wallTime: Int)

  /// False if a path leads to a socket that no program of the run has bound.
  func mayReachSocket(at path: String, by thread: VirtualThread) -> Bool

  // MARK: The tracer's ends

  /// Connects a program's socket to the tracer, unless it still is connected. The socket is not writable until ``confirm(_:)``.
  func open(_ connection: Int, from fd: Int32, of process: VirtualProcess)

  /// Connects the tracer to a listening socket. Returns false if the socket is closed or its backlog is full.
  func open(_ connection: Int, to name: Int) -> Bool

  func confirm(_ connection: Int)

  /// The connections that a program has written to or closed, or that have room again, in ascending order.
  func takeReadyConnections() -> [Int]

  /// Whether a program has written something that ``read(_:atMost:)`` has not read.
  func hasOutput(_ connection: Int) -> Bool

  func read(_ connection: Int, atMost count: Int) -> SocketOutput

  /// Writes as many bytes as the program's socket has room for, and returns their number.
  func write(_ bytes: ArraySlice<UInt8>, to connection: Int) -> Int

  /// Sets the events for which ``takeReadyConnections()`` returns a connection.
  func watch(_ connection: Int, input: Bool, room: Bool)

  /// Makes the program's socket return EOF after its data.
  func endWriting(to connection: Int)

  func close(_ connection: Int)

  /// Closes a connection so that the program's socket shows an error. `fd` is the socket's last known descriptor.
  func abort(_ connection: Int, _ socket: SocketID, through fd: Int32, of process: VirtualProcess)
}

extension HostSockets {
  /// The sockets that are open in a process's network namespace. Nil if they are unknown.
  func openSockets(_ process: VirtualProcess) -> Set<SocketID>? {
    unixSockets(process).map { Set($0.compactMap(\.id)) }
  }
}

/// What the tracer reads from its end of a program's socket.
package enum SocketOutput: Equatable, Sendable {
  case data([UInt8])
  case nothing
  /// The program has shut down writing.
  case endOfFile
  /// The program has closed its socket or has exited.
  case closed, closedWithUnreadData
}
