import EddyTiming
import EddyTraffic
import EddyWire

// MARK: - Sending and receiving segments

extension NetStack {
  /// Sends the next segment of a connection.
  func send(_ content: Segment.Content, on connection: TCPConnection) {
    let segment: Segment = connection.segment(connection.nextNumber, content)
    connection.nextNumber += 1
    guard !connection.isCut else { return discard(segment, on: connection) }
    transmit(segment, to: connection.node)
    if content.needsAcknowledgment { heardFromPeer(of: connection) }
  }

  /// - Parameter isLossy: Whether the segment is never retransmitted, whatever its content is.
  func transmit(_ segment: Segment, to node: Int, isLossy: Bool = false) {
    guard !table.hosts.isVacant(segment.to.host) else {
      if segment.content == .syn, segment.retransmission == 0 { didUseVacantAddress(segment.to.host) }
      if !isLossy, segment.content.needsAcknowledgment { scheduleRetransmission(of: segment) }
      return
    }
    // The address may have moved to another service.
    let node: Int = table.hosts.node(at: segment.to.host) ?? node
    let isDatagram: Bool = if case .datagram = segment.content { true } else { false }
    guard node != table.node || exposesLoopback && !isDatagram else {
      return table.loopbackSegments.append(segment)
    }
    let names = table.hosts.names
    sendLine(
      segment.line(from: names[table.node], to: names[node]), node,
      isLossy || segment.content.isLossy || node == table.node,
      segment.packetLength)
  }

  /// Takes a message from another host, or a lost message of this host. Call ``Kernel/recheck(_:besides:)`` afterwards.
  package func receive(_ line: [UInt8]) {
    guard hasPower, let message = try? Message(parsing: line), let segment = Segment(message: message) else {
      return
    }
    if message.source == message.destination {
      table.loopbackSegments.append(segment)
      return flush()
    }
    guard let holder = table.hosts.node(at: segment.from.host),
      let node = table.hosts.areServices ? table.hosts.names.firstIndex(of: message.source) : holder
    else { return }
    guard node != table.node else { return scheduleRetransmission(of: segment) }
    guard !table.hosts.isForeign(segment.to.host, to: table.node) else { return }
    // Once another service has its address, the last segments of a container reach only its own connections.
    guard node == holder || table.connection(segment.to, segment.from)?.node == node else { return }
    receive(segment, from: node)
    flush()
  }

  private func receive(_ segment: Segment, from node: Int) {
    switch segment.content {
    case .datagram(let bytes): return deliver(bytes, segment, from: node)
    case .syn: return receiveSYN(segment, from: node)
    default: break
    }
    guard let connection = table.connection(segment.to, segment.from) else {
      if segment.content == .rst { return receivePortUnreachable(segment) }
      if !table.absorbsInTimeWait(segment, at: now) { sendRST(for: segment, to: node) }
      return
    }
    if connection.state == .synSent { connection.node = node }
    if connection.state == .established { heardFromPeer(of: connection) }
    for next in connection.reassembly.take(segment) where !connection.isFinished {
      receive(next.content, on: connection)
    }
  }

  /// Answers a segment that no socket takes. For UDP, the answer stands for ICMP's "port unreachable".
  func sendRST(for segment: Segment, to node: Int) {
    transmit(Segment(from: segment.to, to: segment.from, number: Segment.unordered, content: .rst), to: node)
  }

  private func receiveSYN(_ segment: Segment, from node: Int) {
    if let old = table.connection(segment.to, segment.from) {
      // The SYN is a duplicate, unless the peer has lost power or its address, and the old connection is half-open.
      guard segment.bootCount > old.peerBootCount || node != old.node else { return }
      abort(old, with: .ECONNRESET)
    }
    guard !table.isLateSYN(segment, at: now) else { return }
    let connection = table.addConnection(to: node, local: segment.to, remote: segment.from, .established)
    connection.peerBootCount = segment.bootCount
    connection.lastTransfer = now + lag
    _ = connection.reassembly.take(segment)
    var listeners: [Socket] = table.receivers(at: segment.to, from: segment.from, isStream: true)
    if table.hosts.isGuest(node, of: table.node) { listeners += loopbackListeners(at: segment.to.port) }
    guard let listener = listeners.first(where: { unix.open(connection.number, to: $0.number) }) else {
      finish(connection)
      return sendRST(for: segment, to: node)
    }
    listener.backlog.append(connection)
    if node != table.node { hasAcceptedConnection = true }
    heardFromPeer(of: connection)
    send(.synAck, on: connection)
  }

  private func receive(_ content: Segment.Content, on connection: TCPConnection) {
    switch content {
    case .synAck:
      connection.state = .established
      connection.lastTransfer = now + lag
      heardFromPeer(of: connection)
      resetKeepAlive(of: connection)
      unix.confirm(connection.number)
      wakeConnectWaiters(of: connection.socket)
    case .data(let bytes):
      guard !connection.isClosedByCut else {
        return transmit(connection.unorderedSegment(.rst), to: connection.node)
      }
      guard !connection.isClosedByProgram else { return reset(connection) }
      connection.framing.note(bytes, isReply: !connection.isAccepted)
      connection.receivedCount += bytes.count
      connection.lastTransfer = now + lag
      connection.receiveBuffer += bytes
    case .fin: connection.hasReceivedFIN = true
    case .windowUpdate(let count):
      connection.sendWindow += count
      resetZeroWindowTimer(of: connection)
    case .rst: return abort(connection, with: connection.state == .synSent ? .ECONNREFUSED : .ECONNRESET)
    case .keepAliveProbe: return transmit(connection.unorderedSegment(.keepAliveAck), to: connection.node)
    case .syn, .keepAliveAck, .datagram: return
    }
    pump(connection)
  }

  /// Ends a connection with an error, which the program's next call returns.
  func abort(_ connection: TCPConnection, with error: ErrorNumber) {
    let socket = connection.socket
    connection.isReset = true
    socket?.error = connection.hasReceivedFIN && error == .ECONNRESET ? .EPIPE : error
    if connection.state == .synSent, let socket,
      socket.connectWaiters.contains(where: { $0.blocked?.cause == .connection })
    {
      keepAsSpare(connection, of: socket)
    } else if let socket, let (fd, process) = socket.lastUse {
      unix.abort(connection.number, socket.id, through: fd, of: process)
    } else {
      unix.close(connection.number)
    }
    finish(connection)
    wakeConnectWaiters(of: socket)
    kernel.hasMovedData = true
  }

  /// Removes a connection and its timers.
  func finish(_ connection: TCPConnection) {
    if let timer = connection.timers.probe.take() { kernel.cancel(timer) }
    if let timer = connection.timers.zeroWindow.take() { kernel.cancel(timer) }
    connection.initiator = nil
    table.remove(connection, at: now)
  }
}

// MARK: - Between the real sockets and the network

extension NetStack {
  /// Moves all data that can be moved between the programs' sockets and their peers. Called after each turn of a thread.
  package func flush() {
    while table.isBusy {
      if let segment = table.loopbackSegments.popFirst() {
        receive(segment, from: table.node)
        kernel.hasMovedData = true
        continue
      }
      var hasMoved = false
      var ready = unix.takeReadyConnections()
      if !table.connectionsWithOutput.isEmpty {
        ready = (ready + table.connectionsWithOutput).sorted()
        table.connectionsWithOutput.removeAll(keepingCapacity: true)
      }
      for number in ready {
        if let connection = table.connections[number] {
          if pump(connection) { hasMoved = true }
        } else if table.spareConnections.contains(number), closeIfAbandoned(number) {
          table.spareConnections.remove(number)
        }
      }
      guard hasMoved else { return }
      kernel.hasMovedData = true
    }
  }

  /// Closes the tracer's end of a connection that is not established, if the program has closed its socket.
  private func closeIfAbandoned(_ number: Int) -> Bool {
    guard [.closed, .closedWithUnreadData].contains(unix.read(number, atMost: 0)) else { return false }
    unix.close(number)
    return true
  }

  /// Moves data between a program's socket and its peer, in both directions. Returns whether any data moved.
  @discardableResult
  func pump(_ connection: TCPConnection) -> Bool {
    guard !connection.isFinished else { return false }
    guard connection.state == .established else {
      if closeIfAbandoned(connection.number) { finish(connection) }
      return false
    }
    let hasDelivered = deliverInput(of: connection)
    let hasSent = sendOutput(of: connection)
    if !connection.isClosedByProgram, !connection.isFinished {
      unix.watch(
        connection.number, input: connection.sendWindow > 0 && !connection.hasSentFIN,
        room: !connection.receiveBuffer.isEmpty && !connection.withholdsInput)
    }
    if connection.hasSentFIN, connection.hasReceivedFIN,
      connection.isClosedByProgram || connection.isReadShutdown || connection.receiveBuffer.isEmpty
    {
      unix.close(connection.number)
      finish(connection)
    }
    return hasDelivered || hasSent
  }

  /// Writes received data to the program's socket, as far as the socket has room.
  private func deliverInput(of connection: TCPConnection) -> Bool {
    guard !connection.isClosedByProgram else { return false }
    let hasInput = !connection.receiveBuffer.isEmpty && !connection.withholdsInput
    let count = hasInput ? unix.write(connection.receiveBuffer, to: connection.number) : 0
    if count > 0 { connection.hasReachedLowWaterMark = true }
    connection.receiveBuffer = connection.receiveBuffer.dropFirst(count)
    connection.consumedCount += count
    if connection.consumedCount >= TCPConnection.windowSize / 4, !connection.hasReceivedFIN {
      send(.windowUpdate(connection.consumedCount), on: connection)
      connection.consumedCount = 0
    }
    if connection.receiveBuffer.isEmpty, connection.hasReceivedFIN { showEOF(on: connection) }
    return count > 0
  }

  /// Makes the program's socket return EOF. Only once, because each shutdown is an event for epoll.
  func showEOF(on connection: TCPConnection) {
    if !connection.showsEOF { unix.endWriting(to: connection.number) }
    connection.showsEOF = true
  }

  /// Sends what the program has written, as far as the send window allows.
  private func sendOutput(of connection: TCPConnection) -> Bool {
    var hasSent = !connection.sendBuffer.isEmpty
    for start in stride(from: 0, to: connection.sendBuffer.count, by: TCPConnection.segmentSize) {
      send(data: Array(connection.sendBuffer[start...].prefix(TCPConnection.segmentSize)), on: connection)
    }
    connection.sendBuffer = []
    while !connection.isClosedByProgram, connection.sendWindow > 0 || connection.hasSentFIN {
      let limit = connection.hasSentFIN ? 0 : min(connection.sendWindow, TCPConnection.segmentSize)
      switch unix.read(connection.number, atMost: limit) {
      case .data(let bytes): send(data: bytes, on: connection)
      case .nothing: return hasSent
      case .endOfFile:
        sendFIN(on: connection)
        return true
      case .closed:
        connection.closeTime = now + lag
        unix.close(connection.number)
        if connection.resetsOnClose { reset(connection) } else { sendFIN(on: connection) }
      case .closedWithUnreadData:
        unix.close(connection.number)
        reset(connection)
        return true
      }
      hasSent = true
    }
    return hasSent
  }

  private func send(data: [UInt8], on connection: TCPConnection) {
    connection.sendWindow -= data.count
    connection.lastData = data
    connection.lastTransfer = now + lag
    connection.framing.note(data, isReply: connection.isAccepted, sentAs: connection.nextNumber)
    if !injectFault(into: data, on: connection) { send(.data(data), on: connection) }
    if connection.sendWindow == 0 { resetZeroWindowTimer(of: connection) }
  }

  private func sendFIN(on connection: TCPConnection) {
    guard !connection.hasSentFIN else { return }
    send(.fin, on: connection)
    connection.hasSentFIN = true
    connection.isActiveClose = !connection.hasReceivedFIN
    noteClose(of: connection)
  }

  private func reset(_ connection: TCPConnection) {
    send(.rst, on: connection)
    connection.isActiveClose = false
    connection.hasReceivedFIN = false
    finish(connection)
  }
}
