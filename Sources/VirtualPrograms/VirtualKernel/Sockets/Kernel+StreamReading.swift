// Reading from a connection. The real kernel does it, except where a Unix socket differs from one of TCP.

extension Kernel {
  func read(fromStream socket: Socket, _ file: OpenFile, _ call: Call, _ thread: VirtualThread) -> Decision {
    let flags = call.transferFlags
    if flags & TransferFlags.errorQueue != 0 { return failure(.tryAgain) }
    if let decision = errorOfReading(socket, call, thread) { return decision }
    guard socket.state != .idle, socket.state != .listening, let link = socket.link else {
      return failure(.notConnected)
    }
    // Urgent data is data like any other here.
    if flags & TransferFlags.urgent != 0 { return failure(.invalid) }
    let waitsForAll =
      flags & (TransferFlags.waitsForAll | TransferFlags.peek) == TransferFlags.waitsForAll
      && !file.isNonBlocking
    guard waitsForAll || differsFromUnixSocket(socket, link, call, thread) else {
      if let decision = awaitInput(call.int(0), file, call, thread), decision != .make { return decision }
      guard call.number == .recvfrom, call.arguments[4] != 0 else { return .make }
      describeSender(to: call, thread)
      return .makeAs(Call(.recvfrom, [call.arguments[0], call.arguments[1], call.arguments[2], flags, 0, 0]))
    }
    let regions = regions(of: call, thread)
    let decision =
      waitsForAll
      ? readAll(regions, socket, link, file, call, thread)
      : readSome(regions, socket, link, file, call, thread)
    if case .complete(0...) = decision { describeSender(to: call, thread) }
    return decision
  }

  /// The decision on a call that finds an error; nil if it does not. Data that came before the error is read first, and a
  /// stream at its end reads the end again.
  private func errorOfReading(_ socket: Socket, _ call: Call, _ thread: VirtualThread) -> Decision? {
    guard socket.error != nil else { return nil }
    if let link = socket.link, link.state == .open {
      let isKept = !link.unwritten.isEmpty && call.readsIntoMemory
      if isKept || machine.unreadCount(of: call.int(0), of: thread.process) > 0 { return nil }
    }
    if let moved = thread.hold?.movedCount, moved > 0 { return .complete(moved) }
    guard let error = takeError(of: socket, call, thread), error != .brokenPipe else { return nil }
    return failure(error)
  }

  private func differsFromUnixSocket(_ socket: Socket, _ link: Link, _ call: Call, _ thread: VirtualThread)
    -> Bool
  {
    guard call.readsIntoMemory else { return false }
    if socket.lowWaterMark > 1 || !link.unwritten.isEmpty && (link.program.isDeaf || link.isOver) {
      return true
    }
    if call.transferFlags & TransferFlags.discards != 0 { return true }
    // struct msghdr begins with the place for the sender's address.
    return call.number == .recvmsg
      && machine.load(UInt64.self, at: call.arguments[1], of: thread.process) ?? 0 != 0
  }

  /// A stream names no sender: the address has length 0. It has no control messages and no flags either.
  private func describeSender(to call: Call, _ thread: VirtualThread) {
    let (header, process) = (call.arguments[1], thread.process)
    if call.number == .recvfrom, call.arguments[4] != 0 {
      machine.store(Int32(0), at: call.arguments[5], of: process)
    }
    guard call.number == .recvmsg else { return }
    machine.store(Int32(0), at: header + 8, of: process)
    machine.store(0, at: header + 40, of: process)
    machine.store(Int32(0), at: header + 48, of: process)
  }

  /// recv(2) with MSG_WAITALL.
  private func readAll(
    _ regions: [Region], _ socket: Socket, _ link: Link, _ file: OpenFile, _ call: Call,
    _ thread: VirtualThread
  ) -> Decision {
    var isMapped = true
    let decision = move(regions, file.timeout, call, thread) { rest in
      let bytes = take(rest.count, from: socket, link, call, thread)
      if bytes.isEmpty { return link.isOver || link.program.showsEnd ? 0 : nil }
      isMapped = hand(bytes[...], to: [rest], call, thread)
      return isMapped ? bytes.count : 0
    }
    return decision == .make && !isMapped ? failure(.badAddress) : decision
  }

  private func readSome(
    _ regions: [Region], _ socket: Socket, _ link: Link, _ file: OpenFile, _ call: Call,
    _ thread: VirtualThread
  ) -> Decision {
    let (wanted, kept) = (regions.reduce(0) { $0 + $1.count }, link.unwritten.count)
    // Fewer bytes than SO_RCVLOWAT do if the call asks for no more, or may not wait for more.
    let isEnough = kept > 0 && (kept >= wanted || file.isNonBlocking || isOver(thread))
    if !isEnough, let decision = awaitInput(call.int(0), file, call, thread), decision != .make {
      return decision
    }
    let bytes = take(wanted, from: socket, link, call, thread)
    if bytes.isEmpty { return .make }
    return hand(bytes[...], to: regions, call, thread) ? .complete(bytes.count) : failure(.badAddress)
  }

  /// At most so many of the bytes that have arrived: those of the real socket, then those that the link keeps.
  private func take(_ count: Int, from socket: Socket, _ link: Link, _ call: Call, _ thread: VirtualThread)
    -> [UInt8]
  {
    let leavesThem = call.transferFlags & TransferFlags.peek != 0
    let unread = min(count, machine.unreadCount(of: call.int(0), of: thread.process))
    let first =
      unread > 0 ? machine.take(unread, from: call.int(0), of: thread.process, leavesThem: leavesThem) : []
    let rest = link.unwritten.prefix(count - unread)
    if !leavesThem, unread + rest.count > 0 {
      link.unwritten = link.unwritten.dropFirst(rest.count)
      link.taken += rest.count
      applyLowWaterMark(of: socket)
    }
    return first + rest
  }

  /// Writes bytes into a program's memory, unless it discards them. Returns false if that is not mapped.
  private func hand(_ bytes: ArraySlice<UInt8>, to regions: [Region], _ call: Call, _ thread: VirtualThread)
    -> Bool
  {
    guard call.transferFlags & TransferFlags.discards == 0 else { return true }
    var rest = bytes
    return regions.allSatisfy { region in
      defer { rest = rest.dropFirst(region.count) }
      return rest.prefix(region.count).withUnsafeBytes {
        machine.write(thread.process, at: region.address, $0)
      }
    }
  }

  /// Takes fewer bytes than SO_RCVLOWAT out of the real socket, so that nobody who waits finds it readable, or puts enough in.
  func applyLowWaterMark(of socket: Socket) {
    guard let link = socket.link, link.state == .open, let (descriptor, process) = socket.place else {
      return
    }
    if !link.isOver, !link.program.isDeaf, !link.hasReceivedEnd {
      let unread = machine.unreadCount(of: descriptor, of: process)
      link.program.hasReachedMark = unread + link.unwritten.count >= socket.lowWaterMark
      if !link.program.hasReachedMark, unread > 0 {
        let bytes = machine.take(unread, from: descriptor, of: process, leavesThem: false)
        link.unwritten = (bytes + link.unwritten)[...]
        link.taken -= bytes.count
      }
    }
    if exchange(link) { hasMovedData = true }
  }
}

extension Call {
  fileprivate var readsIntoMemory: Bool { [.read, .readv, .recvfrom, .recvmsg].contains(number) }
}
