// NETLINK_ROUTE. The socket receives like a UDP socket, and the model answers in place of Linux, whose replies differ between
// versions. Interfaces never change, so multicast groups get no messages.

extension NetStack {
  /// socket(2) with `AF_NETLINK`.
  func netlinkSocket(_ arguments: SocketArguments) -> Decision {
    if arguments.isRouteNetlink { return .rewrite(arguments.asUnixSocket) }
    // ss then reads the sockets from /proc/net, and su writes no audit log.
    if [NETLINK_SOCK_DIAG, NETLINK_AUDIT].contains(arguments.protocol) { return .fail(.EPROTONOSUPPORT) }
    kernel.didFindNondeterminism(
      "\(kernel.nodeName) opened a netlink socket of protocol \(arguments.protocol), whose messages come from the host"
    )
    return .passThrough
  }

  /// The calls that transfer no data.
  func controlNetlink(_ socket: Socket, _ call: Syscall, _ process: VirtualProcess) throws(ErrorNumber)
    -> Decision
  {
    let arguments = AddressArguments(call)
    let option: SocketOption = SocketOptionArguments(call).option
    switch call.number {
    case .bind, .connect:
      guard arguments.length >= MemoryLayout<NetlinkAddress>.size else { throw .EINVAL }
      guard let address = host.load(NetlinkAddress.self, at: arguments.addr, of: process) else {
        throw .EFAULT
      }
      if call.number == .bind { socket.netlink = NetlinkAddress(port: address.port, groups: address.groups) }
      _ = netlinkPort(of: socket, process)
      return .emulate(0)
    case .getsockname, .getpeername:
      let address: NetlinkAddress? = call.number == .getsockname ? socket.netlink : nil
      return try copyOut(
        rawBytes(address ?? NetlinkAddress()), at: arguments.addr, lengthAddress: arguments.lengthAddress,
        reportsFullLength: true, process)
    case .getsockopt where option.level == SOL_SOCKET: return try getsockopt(socket, call, process)
    case .setsockopt where option.level == SOL_SOCKET: return .passThrough
    // Without strict checking, programs filter a dump themselves.
    case .setsockopt where option.name != NETLINK_GET_STRICT_CHK: return .emulate(0)
    case .getsockopt, .setsockopt: throw .ENOPROTOOPT
    default: throw .EOPNOTSUPP
    }
  }

  /// A socket that has no port gets the process ID.
  private func netlinkPort(of socket: Socket, _ process: VirtualProcess) -> UInt32 {
    if socket.netlink?.port == 0 { socket.netlink?.port = UInt32(bitPattern: process.innerID) }
    return socket.netlink?.port ?? 0
  }

  /// Queues the replies to a call's requests. Returns the number of bytes that were sent.
  func sendNetlink(from socket: Socket, _ call: Syscall, _ process: VirtualProcess) throws(ErrorNumber) -> Int
  {
    let buffers: [IOVector] = host.buffers(of: call, process)
    guard buffers.byteCount <= DatagramState.defaultBufferSize else { throw .EMSGSIZE }
    let nowhere = SocketAddress(host: .any, port: 0)
    for request in NetlinkMessage.all(in: try host.gather(buffers, of: process)) {
      for reply in replies(to: request, port: netlinkPort(of: socket, process)) {
        let segment = Segment(from: nowhere, to: nowhere, content: .datagram(reply))
        // The tracer cannot reach a network namespace that a program has created.
        guard add(reply, segment, to: socket) else { throw .ECONNREFUSED }
      }
    }
    kernel.hasMovedData = true
    return buffers.byteCount
  }

  /// The datagrams that answer a request.
  private func replies(to request: NetlinkMessage, port: UInt32) -> [[UInt8]] {
    let header: NetlinkMessage.Header = request.header
    func reply(_ type: UInt16, _ body: [UInt8], flags: UInt16 = 0) -> [UInt8] {
      let length = UInt32(NLMSG_HDRLEN + body.count)
      return NetlinkMessage(header: (length, type, flags, header.sequence, port), body: body).bytes
    }
    func status(_ result: Int) -> [UInt8] {
      var body: [UInt8] = rawBytes(Int32(result))
      body += result == 0 ? rawBytes(header) : request.bytes
      while body.count % 4 != 0 { body.append(0) }
      return reply(NLMSG_ERROR, body)
    }
    let acknowledgment: [[UInt8]] = header.flags & NLM_F_ACK == 0 ? [] : [status(0)]
    guard header.flags & NLM_F_REQUEST != 0, header.type >= RTM_BASE else { return acknowledgment }
    // Each object has the types NEW, DEL, GET and SET. All but GET require CAP_NET_ADMIN.
    guard header.type % 4 == 2 else { return [status(ErrorNumber.EPERM.result)] }
    let type: UInt16 = header.type - 2
    if header.flags & NLM_F_DUMP == 0 {
      do throws(ErrorNumber) {
        let body: [UInt8] = try lookUp(request)
        return [reply(type, body)] + acknowledgment
      } catch {
        return [status(error.result)]
      }
    }
    let messages: [[UInt8]] = dump(request).map { reply(type, $0, flags: NLM_F_MULTI) }
    // Linux fits two links into a page.
    let count: Int = header.type == RTM_GETLINK ? 2 : messages.count
    let end: [UInt8] = reply(NLMSG_DONE, [0, 0, 0, 0], flags: NLM_F_MULTI)
    let pieces: [[UInt8]] = [Array(messages[..<count].joined()), Array(messages[count...].joined()), end]
    return pieces.filter { !$0.isEmpty }
  }

  private func dump(_ request: NetlinkMessage) -> [[UInt8]] {
    var bodies: [[UInt8]] = []
    switch request.header.type {
    case RTM_GETLINK: return interfaces.map(\.linkMessage)
    case RTM_GETADDR: for link in interfaces { bodies += link.subnets.map { link.addressMessage($0) } }
    case RTM_GETROUTE: bodies = table.hosts.routes(of: table.node).map { $0.message(isLookup: false) }
    default: warnAboutUnsupported(request, outcome: "its reply was empty")
    }
    // Every body begins with its address family.
    var families: [UInt8] = [UInt8(AF_INET), UInt8(AF_INET6)]
    if let family = request.body.first, families.contains(family) { families = [family] }
    return families.flatMap { (family: UInt8) -> [[UInt8]] in bodies.filter { $0[0] == family } }
  }

  /// Answers a request for one link or one route. The offsets are those of `struct ifinfomsg` and `struct rtmsg`.
  private func lookUp(_ request: NetlinkMessage) throws(ErrorNumber) -> [UInt8] {
    switch request.header.type {
    case RTM_GETLINK:
      let name: [UInt8] = request.attribute(IFLA_IFNAME, from: 16) ?? []
      guard let link = interface(numbered: request.body.dropFirst(4)) ?? interface(named: name) else {
        throw .ENODEV
      }
      return link.linkMessage
    case RTM_GETROUTE:
      let address: [UInt8] = request.attribute(RTA_DST, from: 12) ?? [127, 0, 0, 1]
      let routes: [NetworkRoute] = table.hosts.routes(of: table.node)
      guard var route = routes.last(where: { $0.destination.contains(address) }) else { throw .ENETUNREACH }
      route.destination = Subnet(InternetAddress(bytes: address))
      return route.message(isLookup: true)
    default:
      warnAboutUnsupported(request, outcome: "it failed")
      throw .EOPNOTSUPP
    }
  }

  private func warnAboutUnsupported(_ request: NetlinkMessage, outcome: String) {
    let type: UInt16 = request.header.type
    kernel.warn(
      "the netlink request of type \(type) is not supported, so \(outcome)", about: "netlink \(type)")
  }
}
