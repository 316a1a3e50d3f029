/// The model's access to the host's kernel: the memory, the descriptors and the signals of a process.
///
/// One implementation traces real programs. The unit tests have another implementation in memory.
package protocol HostKernel: AnyObject {
  /// Fills the buffer from a process's memory. Returns false if an address is not mapped.
  func read(_ process: VirtualProcess, at address: UInt64, into buffer: UnsafeMutableRawBufferPointer) -> Bool

  /// Writes to a process's memory. Returns false if an address is not mapped.
  func write(_ process: VirtualProcess, at address: UInt64, _ bytes: UnsafeRawBufferPointer) -> Bool

  /// The file and offset behind an address in a `MAP_SHARED` mapping. Nil if the memory is private.
  func sharedLocation(of address: UInt64, of process: VirtualProcess) -> SharedLocation?

  /// The open file behind the descriptor of a thread's call. Nil if the descriptor is not open.
  ///
  /// As in Linux, a call keeps its files open even if another thread closes the descriptors. So the files that this
  /// function and ``poll(_:by:)`` find are kept until ``releaseFiles(of:)``.
  func inspect(_ fd: Int32, forWriting: Bool, by thread: VirtualThread) -> OpenFile?

  /// Sets `revents` in each request of a thread's call, without waiting.
  func poll(_ requests: inout [PollRequest], by thread: VirtualThread)

  /// For each thread, whether any descriptor that its call has polled may be ready.
  func areReady(_ threads: [VirtualThread]) -> [Bool]

  /// Whether the descriptor that a thread's call has polled is an epoll instance.
  func isEpoll(_ thread: VirtualThread) -> Bool

  /// Releases the files of a thread's call, which has ended.
  func releaseFiles(of thread: VirtualThread)

  /// The host's ID of the process that a pidfd refers to. Nil if the descriptor is not a pidfd.
  func process(openAs fd: Int32, by thread: VirtualThread) -> (id: Int32, isNonBlocking: Bool)?

  /// Moves a file position by `count` bytes. Returns the new position.
  func seek(_ fd: Int32, by count: Int, _ thread: VirtualThread) -> Int

  /// Reads at most `count` bytes of a file, as pread(2) does. Nil on an error.
  func contents(of fd: Int32, of process: VirtualProcess, at offset: Int, count: Int) -> [UInt8]?

  /// Makes a timerfd readable, or not readable.
  func setTimer(_ fd: Int32, of process: VirtualProcess, isDue: Bool)

  func send(_ signal: TimerSignal, to process: VirtualProcess)

  func signals(of thread: VirtualThread) -> SignalSets
}

/// A location in memory that processes share: a mapped file, or an anonymous mapping that children inherit.
package struct SharedLocation: Hashable, Sendable {
  package var device: UInt64
  package var inode: UInt64
  /// In bytes.
  package var offset: UInt64

  package init(device: UInt64, inode: UInt64, offset: UInt64) {
    self.device = device
    self.inode = inode
    self.offset = offset
  }
}

/// The open file behind a descriptor.
package struct OpenFile: Equatable, Sendable {
  package enum Kind: Equatable, Sendable {
    /// A regular file or a directory, which never blocks.
    case file
    /// A pipe, a socket, an eventfd or a terminal.
    case stream
    case timerfd
    /// `/dev/random` or `/dev/urandom`.
    case random
    /// A file in `/proc`, with its path below that directory.
    case procfs(String)
  }

  /// The type of a stream.
  package enum Channel: Equatable, Sendable {
    case pipe
    /// A blocking socket of the type `SOCK_STREAM`, or of another type.
    case streamSocket, packetSocket
    /// For a read, only the master of a pseudoterminal.
    case terminal
    /// An eventfd or a nonblocking socket, for example.
    case other
  }

  package var kind: Kind
  package var channel = Channel.other
  package var isNonBlocking: Bool
  /// Whether a program learns the number of CPUs from it.
  package var listsCPUs: Bool = false
  /// `SO_RCVTIMEO` or `SO_SNDTIMEO` in nanoseconds. Nil if the file has no timeout.
  package var timeout: Int?

  package init(_ kind: Kind, isNonBlocking: Bool = false, timeout: Int? = nil) {
    self.kind = kind
    self.isNonBlocking = isNonBlocking
    self.timeout = timeout
  }
}

/// The lists of sockets in `/proc/net`.
enum SocketList: Equatable, Sendable {
  case internet(isStream: Bool, isV6: Bool)
  case unix
}

/// The signal of a POSIX timer or of an alarm.
package struct TimerSignal: Equatable, Sendable {
  package var number: Int32
  package var value: UInt64 = 0
  /// The receiving thread's ID in its PID namespace. Nil if any thread of the process may receive the signal.
  package var thread: Int32?

  package init(number: Int32, value: UInt64 = 0, thread: Int32? = nil) {
    self.number = number
    self.value = value
    self.thread = thread
  }
}

// MARK: - Values in a process's memory

// The frequent functions are inlined. Otherwise each call would look up type metadata.
extension HostKernel {
  /// Nil if the address is not mapped.
  @inline(__always)
  func load<Value: BitwiseCopyable>(_ type: Value.Type, at address: UInt64, of process: VirtualProcess)
    -> Value?
  {
    withUnsafeTemporaryAllocation(of: Value.self, capacity: 1) { buffer in
      guard read(process, at: address, into: UnsafeMutableRawBufferPointer(buffer)) else { return nil }
      return buffer[0]
    }
  }

  /// Returns false if the address is not mapped.
  @discardableResult
  func store<Value: BitwiseCopyable>(_ value: Value, at address: UInt64, of process: VirtualProcess) -> Bool {
    withUnsafeBytes(of: value) { write(process, at: address, $0) }
  }

  /// Returns false if the address is not mapped.
  @discardableResult
  func store(bytes: ArraySlice<UInt8>, at address: UInt64, of process: VirtualProcess) -> Bool {
    bytes.isEmpty || bytes.withUnsafeBytes { write(process, at: address, $0) }
  }

  /// Nil if the address is not mapped.
  @inline(__always)
  func bytes(_ count: Int, at address: UInt64, of process: VirtualProcess) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: count)
    return bytes.withUnsafeMutableBytes { read(process, at: address, into: $0) } ? bytes : nil
  }

  /// Nil if the address is not mapped.
  func words(_ count: Int, at address: UInt64, of process: VirtualProcess) -> [UInt64]? {
    var words = [UInt64](repeating: 0, count: count)
    return words.withUnsafeMutableBytes { read(process, at: address, into: $0) } ? words : nil
  }

  /// Stores the result of a call that returns 0.
  func returning<Value: BitwiseCopyable>(_ value: Value, at address: UInt64, of process: VirtualProcess)
    -> Decision
  {
    store(value, at: address, of: process) ? .emulate(0) : .fail(.EFAULT)
  }
}
