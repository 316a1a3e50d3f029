import CEddyVirtualProcess
import EddyEventLoop
import EddyVirtualDisk
import EddyVirtualKernel

import struct EddyProcess.FileStatus
import enum EddyProcess.FileSystem

/// Gives the models access to the memory, the descriptors and the signals of traced processes.
final class TracedHost: DiskHost {
  /// Descriptors of the processes, by their ids.
  private var handles = IDTable<Int32>()
  /// The files that a thread's call looks at.
  private struct CallFiles {
    /// Duplicates of its descriptors, so that the files stay open.
    var polled: [pollfd]
    /// The signals that make each readable; empty if the process has no descriptors of signals.
    ///
    /// The kernel answers a poll of these by the signals of whoever polls.
    var signals: [UInt64] = []
    /// The open file behind the first descriptor, if it was inspected, and the socket if it is one.
    var file: OpenFile?
    var socket: SocketID?

    /// The descriptors to poll while these signals are pending. Those that a signal makes readable are marked
    /// instead: a poll by this process would take their event out of an epoll queue.
    func polled(pending: UInt64) -> [pollfd] {
      guard !signals.isEmpty, pending != 0 else { return polled }
      return zip(polled, signals).map {
        $1 & pending == 0 ? $0 : pollfd(fd: TracedHost.readable, events: 0, revents: Int16(POLLIN))
      }
    }
  }

  /// The files of each thread's call, by the thread's id.
  private var files = IDTable<CallFiles>()
  /// Reused by ``areReady(_:)``.
  private var pollBuffer: [pollfd] = []
  var signalCache: SignalCache = SignalCache()
  /// Whether Linux has refused access to the memory of a process. The models' answers to it are wrong from then on.
  private(set) var hasLostAccess: Bool = false
  private let shared: SharedHost
  /// The target of the last write that the kernel model has inspected, until a thread runs. File times need it next.
  private var inspectedWrite: (fd: Int32, process: Int32, file: FileStatus?)?

  init(_ shared: SharedHost) { self.shared = shared }

  deinit {
    for handle in handles.values { close(handle) }
    for entry in files.values.flatMap(\.polled) where entry.fd >= 0 { close(entry.fd) }
  }

  func forget(_ process: VirtualProcess) {
    signalCache.forgetAll()
    if let handle = handles.removeValue(forKey: process.id) { close(handle) }
  }

  private func close(_ descriptor: Int32) { _ = Descriptor(owning: descriptor) }

  /// Calls `body` with a duplicate of a process's descriptor; returns nil if it is not open.
  func withDuplicate<Result>(of descriptor: Int32, in process: VirtualProcess, _ body: (Int32) -> Result)
    -> Result?
  {
    guard let handle = handle(of: process) else { return nil }
    let duplicate = eddy_descriptor_take(handle, descriptor)
    guard duplicate >= 0 else { return nil }
    defer { close(duplicate) }
    return body(duplicate)
  }

  func writableFile(_ fd: Int32, in process: VirtualProcess) -> FileStatus? {
    if let known = inspectedWrite, known.fd == fd, known.process == process.id { return known.file }
    return withDuplicate(of: fd, in: process, Self.writableFile(at:)) ?? nil
  }

  func didRun(_ thread: VirtualThread) {
    inspectedWrite = nil
    signalCache.didRun(thread)
  }

  private func handle(of process: VirtualProcess) -> Int32? {
    if let handle = handles[process.id] { return handle }
    let handle = eddy_process_descriptor(process.id)
    guard handle >= 0 else { return nil }
    handles[process.id] = handle
    return handle
  }

  // MARK: Memory

  func read(_ process: VirtualProcess, at address: UInt64, into buffer: UnsafeMutableRawBufferPointer) -> Bool
  {
    guard let base = buffer.baseAddress else { return true }
    return isComplete(eddy_memory_read(process.id, address, base, buffer.count), buffer.count)
  }

  func write(_ process: VirtualProcess, at address: UInt64, _ bytes: UnsafeRawBufferPointer) -> Bool {
    guard let base = bytes.baseAddress else { return true }
    return isComplete(eddy_memory_write(process.id, address, base, bytes.count), bytes.count)
  }

  /// Updates ``hasLostAccess``. Linux checks the permission before the address.
  func checkAccess(to process: VirtualProcess) {
    withUnsafeTemporaryAllocation(byteCount: 1, alignment: 1) { _ = read(process, at: 0, into: $0) }
  }

  private func isComplete(_ result: Int64, _ count: Int) -> Bool {
    if result == count { return true }
    if result == ErrorNumber.EPERM.result { hasLostAccess = true }
    return false
  }

  func sharedLocation(of address: UInt64, of process: VirtualProcess) -> SharedLocation? {
    var place = eddy_shared_place()
    guard eddy_memory_shared_place(process.id, address, &place) == 1 else { return nil }
    return SharedLocation(device: place.device, inode: place.file, offset: place.offset)
  }

  // MARK: Descriptors

  func inspect(_ descriptor: Int32, forWriting: Bool, by thread: VirtualThread) -> OpenFile? {
    if let known = files[thread.id]?.file { return known }
    var call = duplicates(of: [PollRequest(descriptor, Int16(forWriting ? POLLOUT : POLLIN))], thread.process)
    let duplicate = call.polled[0].fd
    guard duplicate >= 0 else { return nil }
    var file = eddy_open_file()
    guard eddy_descriptor_inspect(duplicate, forWriting, &file) == 0 else { return nil }
    call.file = OpenFile(file, at: duplicate)
    if forWriting {
      let written: FileStatus? = file.kind == EDDY_KIND_STREAM ? nil : Self.writableFile(at: duplicate)
      inspectedWrite = (descriptor, thread.process.id, written)
    }
    call.socket = SocketID(exactly: file.socket)
    let mayBeSignalfd: Bool =
      file.kind == EDDY_KIND_STREAM && file.socket < 0 && file.channel != EDDY_CHANNEL_PIPE
    files[thread.id] = mayBeSignalfd ? addingSignals(to: call, thread.process) : call
    return call.file
  }

  func poll(_ requests: inout [PollRequest], by thread: VirtualThread) {
    guard !requests.isEmpty else { return }
    let call = files[thread.id] ?? addingSignals(to: duplicates(of: requests, thread.process), thread.process)
    files[thread.id] = call
    var polled = polled(call, thread)
    _ = eddy_poll_now(&polled, UInt32(polled.count))
    for (index, polled) in polled.enumerated() {
      requests[index].revents =
        switch polled.fd {
        case Self.notOpen: Int16(POLLNVAL)
        case Self.readable: Int16(POLLIN) & requests[index].events
        default: polled.revents
        }
    }
  }

  private func polled(_ call: CallFiles, _ thread: VirtualThread) -> [pollfd] {
    call.polled(pending: call.signals.contains { $0 != 0 } ? signals(of: thread).pending : 0)
  }

  // In place of a duplicate. The real poll ignores negative numbers.
  private static let notOpen: Int32 = -2
  private static let readable: Int32 = -3

  private func duplicates(of requests: [PollRequest], _ process: VirtualProcess) -> CallFiles {
    let handle = handle(of: process) ?? -1
    let polled = requests.map { request in
      let duplicate = request.fd < 0 ? -1 : eddy_descriptor_take(handle, request.fd)
      let isMissing = duplicate < 0 && request.fd >= 0
      return pollfd(fd: isMissing ? Self.notOpen : duplicate, events: request.events, revents: 0)
    }
    return CallFiles(polled: polled)
  }

  private func addingSignals(to call: CallFiles, _ process: VirtualProcess) -> CallFiles {
    guard process.hasSignalfd, let handle = handle(of: process) else { return call }
    var call: CallFiles = call
    call.signals = call.polled.map { $0.fd < 0 ? 0 : eddy_descriptor_signals(handle, $0.fd) }
    return call
  }

  /// The socket of a thread's call; nil if its descriptor is none.
  func socket(_ descriptor: Int32, by thread: VirtualThread) -> SocketID? {
    if let call = files[thread.id], call.file != nil { return call.socket }
    return socket(descriptor, of: thread.process)
  }

  func socket(_ descriptor: Int32, of process: VirtualProcess) -> SocketID? {
    withDuplicate(of: descriptor, in: process) { eddy_socket_id($0) }.flatMap { SocketID(exactly: $0) }
  }

  func contents(of descriptor: Int32, of process: VirtualProcess, at offset: Int, count: Int) -> [UInt8]? {
    bytes(count, from: descriptor, of: process) { eddy_socket_read_file($0, $1, count, Int64(offset)) }
  }

  /// The bytes, at most `count`, that `read` gets from a duplicate of a process's descriptor. Nil on an error.
  func bytes(
    _ count: Int, from descriptor: Int32, of process: VirtualProcess,
    _ read: (Int32, UnsafeMutableRawPointer) -> Int64
  ) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: max(1, count))
    guard let found = withDuplicate(of: descriptor, in: process, { read($0, &bytes) }), found >= 0 else {
      return nil
    }
    bytes.removeLast(bytes.count - Int(found))
    return bytes
  }

  func seek(_ descriptor: Int32, by count: Int, _ thread: VirtualThread) -> Int {
    max(
      0,
      Int(
        withDuplicate(of: descriptor, in: thread.process) { eddy_descriptor_advance($0, Int64(count)) } ?? 0))
  }

  func process(openAs descriptor: Int32, by thread: VirtualThread) -> (id: Int32, isNonBlocking: Bool)? {
    withDuplicate(of: descriptor, in: thread.process) { duplicate in
      let id = eddy_descriptor_process(duplicate)
      return id > 0 ? (id, eddy_descriptor_is_nonblocking(duplicate) == 1) : nil
    } ?? nil
  }

  func isEpoll(_ thread: VirtualThread) -> Bool {
    guard let descriptor = files[thread.id]?.polled.first?.fd else { return false }
    return eddy_descriptor_is_event_queue(descriptor)
  }

  func areReady(_ threads: [VirtualThread]) -> [Bool] {
    var all: [pollfd] = []
    swap(&all, &pollBuffer)
    defer { swap(&all, &pollBuffer) }
    all.removeAll(keepingCapacity: true)
    let ends = threads.map { thread in
      if let call = files[thread.id] { all += polled(call, thread) }
      return all.count
    }
    _ = eddy_poll_now(&all, UInt32(all.count))
    var start = 0
    return ends.map { end in
      defer { start = end }
      return all[start..<end].contains { $0.fd == Self.notOpen || $0.fd == Self.readable || $0.revents != 0 }
    }
  }

  func releaseFiles(of thread: VirtualThread) {
    for entry in files.removeValue(forKey: thread.id)?.polled ?? [] where entry.fd >= 0 { close(entry.fd) }
  }

  func setTimer(_ descriptor: Int32, of process: VirtualProcess, isDue: Bool) {
    _ = withDuplicate(of: descriptor, in: process) { eddy_timer_descriptor_set($0, isDue) }
  }

  // MARK: Signals

  func send(_ signal: TimerSignal, to process: VirtualProcess) {
    let thread = signal.thread.flatMap { inner in process.threads.first { eddy_inner_id($0.id) == inner }?.id
    }
    _ = eddy_trace_signal(process.id, thread ?? 0, signal.number, signal.value, true)
    signalCache.forget(process)
  }

  func signals(of thread: VirtualThread) -> SignalSets {
    if shared.hasUnannouncedSignals { return Self.readSignals(of: thread) }
    return signalCache.sets(of: thread) { Self.readSignals(of: thread) }
  }

  private static func readSignals(of thread: VirtualThread) -> SignalSets {
    var found = eddy_signal_sets()
    guard eddy_signal_sets_of(thread.process.id, thread.id, &found) >= 0 else { return SignalSets() }
    var sets = SignalSets()
    sets.pending = found.pending
    sets.blocked = found.blocked
    sets.ignored = found.ignored
    sets.caught = found.caught
    return sets
  }
}

extension OpenFile {
  fileprivate init(_ file: eddy_open_file, at descriptor: Int32) {
    let kind: OpenFile.Kind =
      switch file.kind {
      case EDDY_KIND_STREAM: .stream
      case EDDY_KIND_TIMER: .timerfd
      case EDDY_KIND_RANDOM: .random
      case EDDY_KIND_PROCFS:
        .procfs(
          String(
            ((try? FileSystem.targetOfLink("/proc/thread-self/fd/\(descriptor)")) ?? "").dropFirst(
              "/proc/".count)))
      default: .file
      }
    self.init(kind, isNonBlocking: file.is_nonblocking, timeout: file.timeout == 0 ? nil : Int(file.timeout))
    channel =
      switch file.channel {
      case EDDY_CHANNEL_PIPE: .pipe
      case EDDY_CHANNEL_BYTES: .streamSocket
      case EDDY_CHANNEL_PACKETS: .packetSocket
      case EDDY_CHANNEL_TERMINAL: .terminal
      default: .other
      }
    listsCPUs = file.lists_cpus
  }
}
