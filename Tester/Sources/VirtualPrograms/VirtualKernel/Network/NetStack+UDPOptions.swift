// The options of UDP, and its control messages.

extension NetStack {
  private static let microsecondStamps: [SocketOption] = [.SO_TIMESTAMP_OLD, .SO_TIMESTAMP_NEW]
  private static let nanosecondStamps: [SocketOption] = [.SO_TIMESTAMPNS_OLD, .SO_TIMESTAMPNS_NEW]
  /// `SOCK_MIN_RCVBUF`.
  private static let minimumReceiveBuffer = 2304

  /// Handles an option that has a special meaning for UDP. Returns whether the call is finished.
  func setUDPOption(of socket: Socket, _ arguments: SocketOptionArguments, _ process: VirtualProcess)
    throws(ErrorNumber) -> Bool
  {
    let option = arguments.option
    guard
      let value = host.bytes(
        min(max(0, arguments.length), Self.maximumOptionLength), at: arguments.optval, of: process)
    else { throw .EFAULT }
    switch option.level {
    case SOL_SOCKET:
      if value.count >= MemoryLayout<Int32>.size { mirror(option, value, of: socket) }
      return false
    case IPPROTO_UDP:
      try setUDPLevelOption(option, Array(value.prefix(MemoryLayout<Int32>.size)), of: socket)
      return true
    default:
      return socket.isV6 || option.level == IPPROTO_IP ? try changeGroups(of: socket, option, value) : false
    }
  }

  /// Records an option that the real socket has too.
  private func mirror(_ option: SocketOption, _ value: [UInt8], of socket: Socket) {
    let stamps = Self.microsecondStamps + Self.nanosecondStamps
    switch option {
    case .SO_RCVBUF, .SO_RCVBUFFORCE:
      // Linux doubles the requested size.
      let size = min(
        SocketOption.number(value), option == .SO_RCVBUF ? DatagramState.defaultBufferSize : 1 << 26)
      socket.datagrams.bufferSize = max(Self.minimumReceiveBuffer, 2 * size)
    case .SO_BROADCAST, .SO_RXQ_OVFL: socket.options[option] = value
    case _ where stamps.contains(option):
      for other in stamps { socket.options[other] = other == option ? value : nil }
    default: break
    }
  }

  private func setUDPLevelOption(_ option: SocketOption, _ value: [UInt8], of socket: Socket)
    throws(ErrorNumber)
  {
    // The last three options only permit something, so ignoring them is correct.
    let known: [SocketOption] = [.UDP_CORK, .UDP_SEGMENT, .UDP_NO_CHECK6_TX, .UDP_NO_CHECK6_RX, .UDP_GRO]
    guard value.count == MemoryLayout<Int32>.size else { throw .EINVAL }
    guard known.contains(option) else { throw .ENOPROTOOPT }
    guard option != .UDP_SEGMENT || SocketOption.number(value) <= UInt16.max else { throw .EINVAL }
    socket.options[option] = value
    if option == .UDP_CORK, !socket.isSet(option), let corked = socket.datagrams.corked.take() {
      try? send(corked, from: socket)
    }
  }

  /// Joins or leaves a multicast group. Returns false for other options.
  private func changeGroups(of socket: Socket, _ option: SocketOption, _ value: [UInt8]) throws(ErrorNumber)
    -> Bool
  {
    guard option.level == IPPROTO_IP || option.level == IPPROTO_IPV6 else { return false }
    let isV6 = option.level == IPPROTO_IPV6
    let family = isV6 ? IPOptions.v6 : IPOptions.v4
    let group: InternetAddress?
    switch option.name {
    case family.join.name, family.leave.name:
      // struct ip_mreq and struct ipv6_mreq have the group, and then an interface of 4 bytes.
      let size = isV6 ? 16 : 4
      group = value.count < size + 4 ? nil : InternetAddress(bytes: value.prefix(size))
    // struct group_req has an interface of 8 bytes, and then a socket address.
    case MCAST_JOIN_GROUP, MCAST_LEAVE_GROUP: group = SocketAddress(Array(value.dropFirst(8)))?.host
    case (isV6 ? MCAST_JOIN_GROUP : SocketOption.IP_UNBLOCK_SOURCE.name)...MCAST_MSFILTER:
      throw kernel.refuse(
        .ENOPROTOOPT, "multicast source filters are not supported, so the call failed", about: "source-filter"
      )
    default: return false
    }
    guard let group, group.isMulticast else { throw .EINVAL }
    // A socket can join a group once on each interface.
    if option == family.join || option.name == MCAST_JOIN_GROUP {
      socket.datagrams.groups.append(group)
      table.multicastMembers.removeAll { $0 === socket }
      table.multicastMembers.append(socket)
    } else {
      guard let index = socket.datagrams.groups.firstIndex(of: group) else { throw .EADDRNOTAVAIL }
      socket.datagrams.groups.remove(at: index)
    }
    return true
  }
}

// MARK: - Control messages

extension NetStack {
  /// Applies a control message of sendmsg(2) to a datagram.
  func apply(_ message: ControlMessage, to datagram: inout OutgoingDatagram) throws(ErrorNumber) {
    let family = IPOptions.of(datagram.to.host)
    let isV6 = datagram.to.host.v4 == nil
    let data = message.data
    let number = SocketOption.number(data)
    let usesSocketValue = isV6 && data == SocketOption.bytes(-1)
    switch message.kind {
    case .UDP_SEGMENT:
      guard data.count == 2 else { throw .EINVAL }
      datagram.segmentLength = number
    case family.hopLimitMessage:
      guard data.count == 4, usesSocketValue || ((isV6 ? 0 : 1)...255).contains(number) else { throw .EINVAL }
      if !usesSocketValue { datagram.marks.hopLimit = UInt8(number) }
    case family.trafficClass:
      guard data.count == 4 || data.count == 1 && !isV6, usesSocketValue || number <= 255 else {
        throw .EINVAL
      }
      if !usesSocketValue { datagram.marks.trafficClass = UInt8(number) }
    case family.packetInfoMessage, .IPV6_PKTINFO:
      // The source address follows the interface in struct in_pktinfo, and precedes it in struct in6_pktinfo.
      let isV4Struct = message.kind == .IP_PKTINFO
      guard isV4Struct ? data.count == 12 : data.count >= 20 else { throw .EINVAL }
      let source = InternetAddress(bytes: data[isV4Struct ? 4..<8 : 0..<16])
      guard !source.isAny else { return }
      guard table.node(at: source) == table.node else { throw isV6 ? .EINVAL : .ENETUNREACH }
      datagram.from.host = source
    // The simulated network has no MTU.
    case .IPV6_DONTFRAG: break
    // Linux ignores the messages of other levels.
    default: if [IPPROTO_UDP, family.hopLimit.level].contains(message.kind.level) { throw .EINVAL }
    }
  }

  /// The control messages that a socket has requested, in the order of Linux.
  func controlMessages(of datagram: Datagram, for socket: Socket) -> [ControlMessage] {
    var messages: [ControlMessage] = []
    func add(_ kind: SocketOption, if option: SocketOption, _ data: @autoclosure () -> [UInt8]) {
      if socket.isSet(option) { messages.append(ControlMessage(kind: kind, data: data())) }
    }
    for kind in Self.microsecondStamps { add(kind, if: kind, rawBytes(TimeValue(timevalOf: datagram.time))) }
    for kind in Self.nanosecondStamps { add(kind, if: kind, rawBytes(TimeValue(nanoseconds: datagram.time))) }
    if datagram.dropCount > 0 {
      add(.SO_RXQ_OVFL, if: .SO_RXQ_OVFL, rawBytes(UInt32(truncatingIfNeeded: datagram.dropCount)))
    }
    let destination = datagram.to.host
    let family = IPOptions.of(destination)
    let isV6 = destination.v4 == nil
    let isLoopback = destination.isLoopback || destination.isGroup && datagram.from.host.isLoopback
    let interface = rawBytes(isLoopback ? NetworkInterface.index.lo : NetworkInterface.index.eth0)
    add(.IPV6_PKTINFO, if: .IPV6_RECVPKTINFO, destination.bytes(isV6: true) + interface)
    if !isV6 {
      let local = destination.isGroup ? table.source(toward: datagram.from.host) : destination
      add(.IP_PKTINFO, if: .IP_PKTINFO, interface + local.bytes(isV6: false) + destination.bytes(isV6: false))
    }
    add(family.hopLimitMessage, if: family.receiveHopLimit, rawBytes(Int32(datagram.marks.hopLimit)))
    let trafficClass = isV6 ? rawBytes(Int32(datagram.marks.trafficClass)) : [datagram.marks.trafficClass]
    add(family.trafficClass, if: family.receiveTrafficClass, trafficClass)
    add(family.receiveDestination, if: family.receiveDestination, datagram.to.bytes(isV6: isV6))
    return messages
  }
}
