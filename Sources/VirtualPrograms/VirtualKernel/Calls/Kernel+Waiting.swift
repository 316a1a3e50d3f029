import EddyTiming

// MARK: - Reading

extension Kernel {
  func read(_ call: Call, _ thread: VirtualThread) -> Decision {
    let descriptor = call.int(0)
    guard let file = machine.inspect(descriptor, by: thread) else { return .make }
    switch file.kind {
    case .file: return .readFile
    case .statistics:
      thread.readsStatistics = true
      return .observe
    case .sockets(let list): return call.number == .read ? read(list, call, thread) : .make
    case .mounts:
      let isInvented = hasDisk || sockets.hosts.areServices
      return isInvented && call.number == .read ? read(invented: Self.mounts, call, thread) : .readFile
    case .random:
      // readv from the random device is rare enough to be left to the kernel.
      guard call.number == .read else { return .make }
      return fillRandomly(call.arguments[1], count: call.arguments[2], thread.process)
    case .timer:
      if let decision = readTimer(descriptor, call, thread) { return decision }
      return readStream(descriptor, file, call, thread)
    case .stream: return readStream(descriptor, file, call, thread)
    }
  }

  /// The calls that receive from a socket.
  func receive(_ call: Call, _ thread: VirtualThread) -> Decision {
    guard var file = machine.inspect(call.int(0), by: thread) else { return .make }
    if call.transferFlags & TransferFlags.doesNotWait != 0 { file.isNonBlocking = true }
    return readStream(call.int(0), file, call, thread)
  }

  /// The calls that move bytes from one descriptor to another, and wait for the first.
  func move(_ call: Call, _ thread: VirtualThread) -> Decision {
    if call.number == .sendfile, let socket = socket(of: call, thread), socket.isStream {
      return sendFile(to: socket, call, thread)
    }
    let descriptor = call.int(call.number == .sendfile ? 1 : 0)
    guard var file = machine.inspect(descriptor, by: thread), file.kind == .stream else { return .make }
    let flags = call.number == .splice ? call.arguments[5] : call.number == .tee ? call.arguments[3] : 0
    let doesNotWait: UInt64 = 2
    if flags & doesNotWait != 0 { file.isNonBlocking = true }
    return readStream(descriptor, file, call, thread)
  }

  private func readStream(_ descriptor: Int32, _ file: OpenFile, _ call: Call, _ thread: VirtualThread)
    -> Decision
  {
    if let socket = socket(of: call, thread) { return read(socket, file, call, thread) }
    return awaitInput(descriptor, file, call, thread) ?? .make
  }

  /// Reads from an internet socket.
  private func read(_ socket: Socket, _ file: OpenFile, _ call: Call, _ thread: VirtualThread) -> Decision {
    if call.number == .accept || call.number == .accept4 { return accept(from: socket, file, call, thread) }
    if socket.isStream { return read(fromStream: socket, file, call, thread) }
    return receiveDatagrams(from: socket, file, call, thread)
  }

  /// The decision on a call that finds nothing to read; nil if there is something to read.
  func awaitInput(_ descriptor: Int32, _ file: OpenFile, _ call: Call, _ thread: VirtualThread)
    -> Decision?
  {
    if file.isNonBlocking, let decision = makeUnseen(thread) { return decision }
    var requests = [PollRequest(descriptor, PollRequest.readable)]
    machine.poll(&requests, by: thread)
    if requests[0].found != 0 { return nil }
    if file.isNonBlocking { return fruitless(call, thread, -ErrorNumber.tryAgain.rawValue) }
    if isOver(thread) { return failure(.tryAgain) }
    return hold(call, thread, .descriptors, until: file.timeout.map { deadline(in: $0, thread.process) })
  }

  /// Resumes every waiting thread that may find something: its call is decided again.
  ///
  /// - Parameter last: A thread that has looked since anything changed.
  package func recheck(_ process: VirtualProcess, besides last: VirtualThread? = nil) {
    let waiting = process.threads.filter { $0.hold?.cause == .descriptors && !$0.isQueued && $0 !== last }
    guard !waiting.isEmpty else { return }
    for (thread, isReady) in zip(waiting, machine.areReady(waiting)) where isReady { resume(thread, .decide) }
  }
}

// MARK: - poll

extension Kernel {
  /// struct pollfd is 8 bytes, as is the element here: int, short, short.
  private struct PollEntry {
    var descriptor: Int32
    var events: Int16
    var found: Int16
  }

  private static let mostDescriptors = 1 << 16

  private func pollRequests(_ call: Call, _ process: VirtualProcess) -> [PollRequest]? {
    let count = Int(truncatingIfNeeded: call.arguments[1])
    guard (0...Self.mostDescriptors).contains(count) else { return nil }
    guard let words = machine.words(count, at: call.arguments[0], of: process) else { return nil }
    return words.map {
      let entry = unsafeBitCast($0, to: PollEntry.self)
      return PollRequest(entry.descriptor, entry.events)
    }
  }

  func poll(_ call: Call, _ thread: VirtualThread) -> Decision {
    guard var requests = pollRequests(call, thread.process) else { return .make }
    machine.poll(&requests, by: thread)
    hideSpareLinks(in: &requests, thread.process)
    let found = requests.count { $0.found != 0 }
    if found == 0, isInterrupted(call, thread) { return .make }
    // A timeout in milliseconds, or a timespec.
    let timeout =
      call.number == .poll
      ? Self.timeout(milliseconds: Int(call.int(2))) : timespec(call.arguments[2], thread.process)
    if found == 0, timeout != 0, !isOver(thread) {
      return hold(call, thread, .descriptors, until: timeout.map { deadline(in: $0, thread.process) })
    }
    storeTimeoutLeft(thread)
    let entries = requests.map { PollEntry(descriptor: $0.descriptor, events: $0.events, found: $0.found) }
    let isStored = entries.withUnsafeBytes { machine.write(thread.process, at: call.arguments[0], $0) }
    guard isStored || entries.isEmpty else { return failure(.badAddress) }
    return found == 0 && !isOver(thread) ? fruitless(call, thread, 0) : .complete(found)
  }

  /// Nanoseconds after which a call with a timeout in milliseconds ends; nil for a negative timeout, which never ends.
  ///
  /// A call ends late by a tenth of its timeout, and by 1 ms at most. Go truncates the time until its next timer to
  /// milliseconds: without the delay, the timer would not be due, and Go would wait a second time.
  private static func timeout(milliseconds: Int) -> Int? {
    milliseconds < 0 ? nil : milliseconds * 1_000_000 + min(milliseconds * 100_000, 1_000_000)
  }

  /// Nanoseconds of the timespec at an address; nil if there is none, which means without end.
  func timespec(_ address: UInt64, _ process: VirtualProcess) -> Int? {
    guard address != 0 else { return nil }
    return machine.load(TimeValue.self, at: address, of: process)?.nanoseconds ?? 0
  }
}

// MARK: - select

/// The three sets of select(2), as one request for each descriptor.
struct SelectSets {
  private(set) var requests: [PollRequest] = []
  private let words: Int
  private let addresses: [UInt64]

  /// The events that each set asks for, and those that it counts as found, as in the kernel's fs/select.c.
  private static let asked = [PollRequest.readable, PollRequest.writable, PollRequest.urgent]
  private static let counted: [Int16] = [
    PollRequest.readable | PollRequest.failed | PollRequest.hungUp,
    PollRequest.writable | PollRequest.failed, PollRequest.urgent,
  ]

  /// Reads the sets of a call; nil if they cannot be read.
  init?(_ call: Call, _ machine: any Machine, _ process: VirtualProcess) {
    let count = Int(call.int(0))
    guard (0...(1 << 20)).contains(count) else { return nil }
    words = (count + 63) / 64
    addresses = [call.arguments[1], call.arguments[2], call.arguments[3]]
    var sets: [[UInt64]] = []
    for address in addresses {
      guard address != 0 else {
        sets.append([])
        continue
      }
      guard let set = machine.words(words, at: address, of: process) else { return nil }
      sets.append(set)
    }
    for descriptor in 0..<count {
      var events: Int16 = 0
      for (set, asked) in zip(sets, Self.asked)
      where !set.isEmpty && set[descriptor / 64] >> (descriptor % 64) & 1 != 0 { events |= asked }
      if events != 0 { requests.append(PollRequest(Int32(descriptor), events)) }
    }
  }

  /// Writes what was found. Returns the number of bits that are set.
  func store(_ found: [PollRequest], _ machine: any Machine, _ process: VirtualProcess) -> Int {
    var count = 0
    for (index, address) in addresses.enumerated() where address != 0 {
      var set = [UInt64](repeating: 0, count: words)
      for request in found
      where request.events & Self.asked[index] != 0 && request.found & Self.counted[index] != 0 {
        set[Int(request.descriptor) / 64] |= 1 << (UInt64(request.descriptor) % 64)
        count += 1
      }
      set.withUnsafeBytes { _ = machine.write(process, at: address, $0) }
    }
    return count
  }
}

extension Kernel {
  func select(_ call: Call, _ thread: VirtualThread) -> Decision {
    let process = thread.process
    guard let sets = SelectSets(call, machine, process) else { return .make }
    var requests = sets.requests
    machine.poll(&requests, by: thread)
    hideSpareLinks(in: &requests, process)
    let isOver = isOver(thread)
    // A descriptor that is not open is an error, which the real kernel reports.
    if requests.contains(where: { $0.found & PollRequest.notOpen != 0 }) { return .make }
    let timeout =
      call.number == .pselect6 ? timespec(call.arguments[4], process) : timeval(call.arguments[4], process)
    if requests.allSatisfy({ $0.found == 0 }) {
      if isInterrupted(call, thread) { return .make }
      if timeout != 0, !isOver {
        return hold(call, thread, .descriptors, until: timeout.map { deadline(in: $0, process) })
      }
    }
    storeTimeoutLeft(thread)
    let found = sets.store(requests, machine, process)
    return found == 0 && !isOver ? fruitless(call, thread, 0) : .complete(found)
  }

  private func timeval(_ address: UInt64, _ process: VirtualProcess) -> Int? {
    guard address != 0 else { return nil }
    return machine.load(TimeValue.self, at: address, of: process)?.nanosecondsOfMicroseconds ?? 0
  }
}

// MARK: - epoll

extension Kernel {
  /// epoll_wait(2). The real kernel makes it once there is an event.
  func waitForEvents(_ call: Call, _ thread: VirtualThread) -> Decision {
    guard call.int(2) > 0 else { return .make }
    let timeout = thread.hold == nil ? eventTimeout(call, thread.process) : nil
    if timeout == 0, let decision = makeUnseen(thread) { return decision }
    var requests = [PollRequest(call.int(0), PollRequest.readable)]
    machine.poll(&requests, by: thread)
    // The real kernel returns events that are there, and the error for a descriptor that is not epoll's.
    guard requests[0].found == 0, thread.hold != nil || machine.isEventQueue(thread) else { return .make }
    if isInterrupted(call, thread) { return .make }
    if isOver(thread) { return .complete(0) }
    if timeout == 0 { return fruitless(call, thread, 0) }
    return hold(call, thread, .descriptors, until: timeout.map { deadline(in: $0, thread.process) })
  }

  /// The call's timeout in nanoseconds; nil if it waits without end.
  private func eventTimeout(_ call: Call, _ process: VirtualProcess) -> Int? {
    guard call.number != .epoll_pwait2 else { return timespec(call.arguments[3], process) }
    return Self.timeout(milliseconds: Int(call.int(3)))
  }
}
