/// The model's access to the real kernel: the memory, the descriptors and the signals of a process.
///
/// One implementation traces real programs; unit tests have another in memory.
package protocol Machine: SocketMachine {
  /// Fills the buffer from a process's memory. Returns false if an address is not mapped.
  func read(_ process: VirtualProcess, at address: UInt64, into buffer: UnsafeMutableRawBufferPointer) -> Bool

  /// Writes to a process's memory. Returns false if an address is not mapped.
  func write(_ process: VirtualProcess, at address: UInt64, _ bytes: UnsafeRawBufferPointer) -> Bool

  /// The place behind an address in memory that other processes may share; nil if the memory is the process's own.
  func sharedPlace(of address: UInt64, of process: VirtualProcess) -> SharedPlace?

  /// The open file behind the descriptor of a thread's call; nil if the descriptor is not open.
  ///
  /// As in the real kernel, a call keeps the files that were open when it began: what this and ``poll(_:by:)`` find is
  /// remembered until ``forgetCall(of:)``.
  ///
  /// - Parameter events: The events that the call waits for.
  func inspect(_ descriptor: Int32, for events: Int16, by thread: VirtualThread) -> OpenFile?

  /// Sets `found` of each request of a thread's call, without waiting.
  func poll(_ requests: inout [PollRequest], by thread: VirtualThread)

  /// The machine's id of the process that a descriptor of pidfd_open(2) is open on; nil if it is none of these.
  func process(openAs descriptor: Int32, by thread: VirtualThread) -> (id: Int32, isNonBlocking: Bool)?

  /// Moves the place at which a file is read next by so many bytes. Returns the new place.
  func advance(_ descriptor: Int32, by count: Int, _ thread: VirtualThread) -> Int

  /// Whether the descriptor that a thread's call has polled is one of epoll.
  func isEventQueue(_ thread: VirtualThread) -> Bool

  /// Whether any descriptor that a thread's call has polled may be ready, for each of the threads.
  func areReady(_ threads: [VirtualThread]) -> [Bool]

  /// Forgets the files of a thread's call, which is over.
  func forgetCall(of thread: VirtualThread)

  /// Makes a timer descriptor readable, or not.
  func setTimer(_ descriptor: Int32, of process: VirtualProcess, isDue: Bool)

  /// Sends the signal of a timer.
  func send(_ signal: TimerSignal, to process: VirtualProcess)

  /// The signals that wait for a thread.
  func signals(of thread: VirtualThread) -> SignalSets
}

/// A place in a mapping that processes share: a file's, or one without a name that children inherit.
package struct SharedPlace: Hashable, Sendable {
  /// The device and the inode of what is mapped.
  package var device: UInt64
  package var file: UInt64
  /// In bytes.
  package var offset: UInt64

  package init(device: UInt64, file: UInt64, offset: UInt64) {
    self.device = device
    self.file = file
    self.offset = offset
  }
}

/// The open file behind a descriptor.
package struct OpenFile: Equatable, Sendable {
  package enum Kind: Equatable, Sendable {
    /// A file or directory, which never waits.
    case file
    /// A pipe, a socket, an event counter, a terminal.
    case stream
    case timer
    /// The kernel's random numbers.
    case random
    /// The statistics of a process in /proc: its memory and processor time.
    case statistics
    /// The list of a process's mounts in /proc.
    case mounts
    /// A list of a host's sockets in /proc.
    case sockets(SocketList)
  }

  /// What a stream carries.
  package enum Channel: Equatable, Sendable {
    case pipe
    /// A socket of bytes, or of packets.
    case bytes, packets
    /// An event counter, a terminal, or a socket that does not wait.
    case other
  }

  package var kind: Kind
  package var channel = Channel.other
  package var isNonBlocking: Bool
  /// Timeout of a read or write of a socket, in nanoseconds (SO_RCVTIMEO, SO_SNDTIMEO); nil for none.
  package var timeout: Int?

  package init(_ kind: Kind, isNonBlocking: Bool = false, timeout: Int? = nil) {
    self.kind = kind
    self.isNonBlocking = isNonBlocking
    self.timeout = timeout
  }
}

/// The lists of a host's sockets in /proc/net.
package enum SocketList: Equatable, Sendable {
  case internet(isStream: Bool, isV6: Bool)
  case unix
}

/// One entry of poll(2).
package struct PollRequest: Equatable, Sendable {
  /// Ignored if negative.
  package var descriptor: Int32
  package var events: Int16
  package var found: Int16 = 0

  package init(_ descriptor: Int32, _ events: Int16) {
    self.descriptor = descriptor
    self.events = events
  }

  package static let readable: Int16 = 0x1
  package static let urgent: Int16 = 0x2
  package static let writable: Int16 = 0x4
  package static let failed: Int16 = 0x8
  package static let hungUp: Int16 = 0x10
  package static let notOpen: Int16 = 0x20
}

/// The signal of a POSIX timer or of an alarm.
package struct TimerSignal: Equatable, Sendable {
  package var number: Int32
  package var value: UInt64 = 0
  /// The thread's own id for itself; nil if any thread of the process may get it.
  package var thread: Int32?

  package init(number: Int32, value: UInt64 = 0, thread: Int32? = nil) {
    self.number = number
    self.value = value
    self.thread = thread
  }
}

/// A process's action at a signal: the kernel's struct sigaction.
package struct SignalAction: BitwiseCopyable, Equatable, Sendable {
  package var handler: UInt64
  package var flags: UInt64
  package var restorer: UInt64
  package var mask: UInt64

  /// SIGSEGV, which an instruction raises that is not permitted.
  package static let fault: Int32 = 11
}

/// Sets of signals: bit n − 1 stands for signal n.
package struct SignalSets: Equatable, Sendable {
  package var pending: UInt64 = 0
  package var blocked: UInt64 = 0
  package var ignored: UInt64 = 0
  package var caught: UInt64 = 0

  package init() {}

  /// The lowest signal that waits for the thread and runs a handler.
  func caughtSignal(blocked: UInt64) -> Int? {
    let due = pending & caught & ~blocked
    return due == 0 ? nil : due.trailingZeroBitCount + 1
  }

  /// Whether a signal waits for the thread that ends or stops the process.
  func hasDefaultAction(blocked: UInt64) -> Bool {
    // SIGCHLD, SIGCONT, SIGURG and SIGWINCH do nothing by default.
    let harmless: UInt64 = 1 << 16 | 1 << 17 | 1 << 22 | 1 << 27
    return pending & ~caught & ~ignored & ~blocked & ~harmless != 0
  }
}

extension Machine {
  /// The open file behind the descriptor of a thread's call that reads; nil if the descriptor is not open.
  func inspect(_ descriptor: Int32, by thread: VirtualThread) -> OpenFile? {
    inspect(descriptor, for: PollRequest.readable, by: thread)
  }

  /// A value in a process's memory; nil if its address is not mapped.
  package func load<Value: BitwiseCopyable>(
    _ type: Value.Type, at address: UInt64, of process: VirtualProcess
  ) -> Value? {
    withUnsafeTemporaryAllocation(of: Value.self, capacity: 1) { buffer in
      guard read(process, at: address, into: UnsafeMutableRawBufferPointer(buffer)) else { return nil }
      return buffer[0]
    }
  }

  /// Writes a value into a process's memory. Returns false if its address is not mapped.
  @discardableResult
  package func store<Value: BitwiseCopyable>(_ value: Value, at address: UInt64, of process: VirtualProcess)
    -> Bool
  {
    withUnsafeBytes(of: value) { write(process, at: address, $0) }
  }

  /// Words in a process's memory; nil if an address is not mapped.
  package func words(_ count: Int, at address: UInt64, of process: VirtualProcess) -> [UInt64]? {
    var words = [UInt64](repeating: 0, count: count)
    let isRead = words.withUnsafeMutableBytes { read(process, at: address, into: $0) }
    return isRead ? words : nil
  }
}
