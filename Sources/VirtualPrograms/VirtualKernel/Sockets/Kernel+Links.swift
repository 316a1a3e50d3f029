import EddyTiming

// Connections: a program's output becomes segments, and received data is written to the program's socket.

extension Kernel {
  func send(_ content: Segment.Content, on link: Link) {
    transmit(
      Segment(from: link.local, to: link.remote, number: link.nextNumber, content: content), to: link.node)
    link.nextNumber += 1
    if content.isAcknowledged { hear(link) }
  }

  /// - Parameter isLossy: Whether it is sent only once, whatever it is.
  func transmit(_ segment: Segment, to node: Int, isLossy: Bool = false) {
    guard node != sockets.node else { return sockets.ownSegments.append(segment) }
    let names = sockets.hosts.names
    sendLine(
      segment.line(from: names[sockets.node], to: names[node]), node, isLossy || segment.content.isLossy)
  }

  /// Takes a line from another host, or one of this host that was lost. To be followed by ``recheck(_:besides:)``, as threads
  /// may wait for the data.
  package func receive(_ line: [UInt8]) {
    guard let segment = Segment(line), let node = sockets.hosts.node(at: segment.from.host) else { return }
    guard node != sockets.node else { return noteLoss(of: segment) }
    take(segment, from: node)
    carryData()
  }

  private func take(_ segment: Segment, from node: Int) {
    switch segment.content {
    case .datagram(let bytes): return deliver(bytes, segment, from: node)
    case .connect: return open(segment, from: node)
    default: break
    }
    guard let link = sockets.link(segment.to, segment.from) else {
      if segment.content != .reset, sockets.absorbs(segment, at: now) { return }
      return segment.content == .reset ? refuseDatagrams(of: segment) : refuse(segment, of: node)
    }
    if link.state == .open { hear(link) }
    for next in link.arrivals.take(segment) where !link.isOver { take(next.content, link) }
  }

  /// Answers a segment that no socket takes with a reset.
  func refuse(_ segment: Segment, of node: Int) {
    transmit(Segment(from: segment.to, to: segment.from, number: -1, content: .reset), to: node)
  }

  /// Opens the connection that a segment asks for, if a socket listens.
  private func open(_ segment: Segment, from node: Int) {
    // The segment may come twice.
    guard sockets.link(segment.to, segment.from) == nil else { return }
    let link = sockets.addLink(to: node, local: segment.to, remote: segment.from, .open)
    _ = link.arrivals.take(segment)
    let listener = sockets.receivers(at: segment.to, from: segment.from, isStream: true).first {
      machine.open(link.number, to: $0.number)
    }
    guard let listener else {
      forget(link)
      return refuse(segment, of: node)
    }
    listener.backlog.append(link)
    hear(link)
    send(.accept, on: link)
  }

  private func take(_ content: Segment.Content, _ link: Link) {
    switch content {
    case .accept:
      link.state = .open
      hear(link)
      watchOver(link)
      machine.confirm(link.number)
      wakeCallers(of: link.socket)
    case .data(let bytes):
      // Data for a closed socket is refused.
      guard !link.isClosed else { return reset(link) }
      link.unwritten += bytes
    case .end: link.hasReceivedEnd = true
    case .window(let count):
      link.room += count
      watchForStall(of: link)
    case .reset: return abandon(link, link.state == .asked ? .refused : .reset)
    case .question:
      return transmit(
        Segment(from: link.local, to: link.remote, number: -1, content: .answer), to: link.node)
    case .connect, .answer, .datagram: return
    }
    exchange(link)
  }

  /// Ends a connection with an error, which the program finds.
  func abandon(_ link: Link, _ error: ErrorNumber) {
    let socket = link.socket
    link.isReset = true
    // A program that has read the end of the data gets a broken pipe.
    socket?.error = link.hasReceivedEnd && error == .reset ? .brokenPipe : error
    if link.state == .asked, let socket, socket.callers.contains(where: { $0.hold?.cause == .connection }) {
      spare(link, of: socket)
    } else if let socket, let place = socket.place {
      machine.abort(link.number, socket.id, through: place.descriptor, of: place.process)
    } else {
      machine.close(link.number)
    }
    forget(link)
    wakeCallers(of: socket)
    hasMovedData = true
  }

  /// Removes a link and its timers.
  func forget(_ link: Link) {
    if let timer = link.watch.timer.take() { events.remove(timer) }
    if let timer = link.watch.stallTimer.take() { events.remove(timer) }
    link.program.firstCaller = nil
    sockets.remove(link, at: now)
  }
}

// MARK: - Data

extension Kernel {
  /// Moves data between programs' sockets and the other ends, as far as there is room. Called after each turn.
  package func carryData() {
    while sockets.isBusy {
      if let segment = sockets.ownSegments.popFirst() {
        take(segment, from: sockets.node)
        hasMovedData = true
        continue
      }
      var hasMoved = false
      let ready = (machine.takeReadyLinks() + sockets.writtenLinks).sorted()
      sockets.writtenLinks = []
      for number in ready {
        if let link = sockets.links[number] {
          if exchange(link) { hasMoved = true }
        } else if sockets.spareLinks.contains(number), closeIfUnused(number) {
          sockets.spareLinks.remove(number)
        }
      }
      guard hasMoved else { return }
      hasMovedData = true
    }
  }

  /// Closes the machine's end of a link that is not open, if the program has closed its socket. Returns whether it has.
  private func closeIfUnused(_ number: Int) -> Bool {
    guard [.closed, .aborted].contains(machine.read(number, atMost: 0)) else { return false }
    machine.close(number)
    return true
  }

  /// Moves data between a program's socket and the other end. Returns whether there was any.
  @discardableResult
  func exchange(_ link: Link) -> Bool {
    guard !link.isOver else { return false }
    guard link.state == .open else {
      if closeIfUnused(link.number) { forget(link) }
      return false
    }
    let hasWritten = writeAll(link)
    let hasRead = readAll(link)
    if !link.isClosed, !link.isOver {
      machine.watch(
        link.number, input: link.room > 0 && !link.hasSentEnd,
        room: !link.unwritten.isEmpty && !link.keepsData)
    }
    if link.hasSentEnd, link.hasReceivedEnd, link.isClosed || link.program.isDeaf || link.unwritten.isEmpty {
      machine.close(link.number)
      forget(link)
    }
    return hasWritten || hasRead
  }

  /// Writes received data to the program's socket, as far as it has room.
  private func writeAll(_ link: Link) -> Bool {
    guard !link.isClosed else { return false }
    let count = link.unwritten.isEmpty || link.keepsData ? 0 : machine.write(link.unwritten, to: link.number)
    if count > 0 { link.program.hasReachedMark = true }
    link.unwritten = link.unwritten.dropFirst(count)
    link.taken += count
    if link.taken >= Link.window / 4, !link.hasReceivedEnd {
      send(.window(link.taken), on: link)
      link.taken = 0
    }
    if link.unwritten.isEmpty, link.hasReceivedEnd { showEnd(of: link) }
    return count > 0
  }

  /// Ends the data in the program's socket. Once only: each time is an event for epoll.
  func showEnd(of link: Link) {
    if !link.program.showsEnd { machine.endWriting(to: link.number) }
    link.program.showsEnd = true
  }

  /// Sends what the program has written, as far as the other end has room.
  private func readAll(_ link: Link) -> Bool {
    var hasRead = !link.outgoing.isEmpty
    for start in stride(from: 0, to: link.outgoing.count, by: Link.segmentSize) {
      send(Array(link.outgoing[start...].prefix(Link.segmentSize)), on: link)
    }
    link.outgoing = []
    while !link.isClosed, link.room > 0 || link.hasSentEnd {
      switch machine.read(link.number, atMost: link.hasSentEnd ? 0 : min(link.room, Link.segmentSize)) {
      case .data(let bytes): send(bytes, on: link)
      case .nothing: return hasRead
      case .end:
        end(link)
        return true
      case .closed:
        link.isClosed = true
        machine.close(link.number)
        if isAborted(link) { reset(link) } else { end(link) }
      case .aborted:
        machine.close(link.number)
        reset(link)
        return true
      }
      hasRead = true
    }
    return hasRead
  }

  private func send(_ bytes: [UInt8], on link: Link) {
    link.room -= bytes.count
    send(.data(bytes), on: link)
    if link.room == 0 { watchForStall(of: link) }
  }

  private func end(_ link: Link) {
    guard !link.hasSentEnd else { return }
    send(.end, on: link)
    link.hasSentEnd = true
    link.hasEndedFirst = !link.hasReceivedEnd
  }

  private func reset(_ link: Link) {
    send(.reset, on: link)
    (link.hasEndedFirst, link.hasReceivedEnd) = (false, false)
    forget(link)
  }

  /// Whether closing the socket resets the connection: with data that is not read, or SO_LINGER with a time of zero.
  private func isAborted(_ link: Link) -> Bool {
    if !link.unwritten.isEmpty, !link.program.isDeaf { return true }
    guard let value = link.socket?.options[.linger], value.count == 8 else { return false }
    return value[0] != 0 && value[4...].allSatisfy { $0 == 0 }
  }
}
