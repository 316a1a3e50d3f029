// What a program sees of its host's network: the addresses of interfaces, and the lists of sockets.

extension NetStack {
  var interfaces: [NetworkInterface] { table.hosts.interfaces(of: table.node) }

  /// The interface whose name the bytes begin with, as a C string.
  func interface(named bytes: [UInt8]) -> NetworkInterface? {
    let name = String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
    // SIOCGIFCONF lists lo:1 if Linux cannot create eth0.
    return interfaces.first { $0.name == (name == "lo:1" ? "eth0" : name) }
  }

  /// The interface whose index the bytes begin with.
  func interface(numbered bytes: ArraySlice<UInt8>) -> NetworkInterface? {
    interfaces.first { bytes.starts(with: rawBytes($0.index)) }
  }

  /// ioctl(2) with a request of netdevice(7). Any socket knows the links, but only an IPv4 socket knows their addresses.
  func describeInterface(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let (request, ifreq) = call.ioctl
    let isAddress: Bool = (SIOCGIFADDR...SIOCGIFNETMASK).contains(request)
    guard unix.socket(call.fd, by: thread) != nil, !isAddress || socket(of: call, thread)?.domain == AF_INET
    else { return .passThrough }
    let isByIndex: Bool = request == SIOCGIFNAME
    let field: UInt64 = ifreq &+ UInt64(IFNAMSIZ)
    guard let key = host.bytes(IFNAMSIZ, at: isByIndex ? field : ifreq, of: thread.process) else {
      return .fail(.EFAULT)
    }
    guard let link = isByIndex ? interface(numbered: key[...]) : interface(named: key) else {
      // /proc/net/dev may list further links of the host's kernel, such as sit0.
      return isAddress ? .fail(.ENODEV) : .passThrough
    }
    var value: [UInt8]?
    switch request {
    case SIOCGIFNAME: value = link.cName
    case SIOCGIFINDEX: value = rawBytes(link.index)
    case SIOCGIFFLAGS: value = rawBytes(UInt16(truncatingIfNeeded: link.flags))
    case SIOCGIFMTU: value = rawBytes(link.mtu)
    case SIOCGIFTXQLEN: value = rawBytes(NetworkInterface.queueLength)
    case SIOCGIFHWADDR: value = rawBytes(link.hardwareType) + link.hardwareAddress
    case SIOCGIFADDR, SIOCGIFDSTADDR: value = link.subnets.first?.address
    case SIOCGIFBRDADDR: value = link.isLoopback ? [0, 0, 0, 0] : link.subnets.first?.broadcast
    case SIOCGIFNETMASK: value = link.subnets.first?.mask
    default: return .fail(.EPERM)
    }
    if isAddress {
      value = value.map { SocketAddress(host: InternetAddress(bytes: $0), port: 0).bytes(isV6: false) }
    }
    guard let bytes = value else { return .fail(.EADDRNOTAVAIL) }
    return host.store(bytes: bytes[...], at: isByIndex ? ifreq : field, of: thread.process)
      ? .emulate(0) : .fail(.EFAULT)
  }

  /// The text of `/proc/net/tcp` or a similar file, which netstat, ss and lsof read.
  func list(_ list: SocketList, _ process: VirtualProcess) -> [UInt8] {
    flush()
    let real = unix.unixSockets(process)
    table.prune(real.map { Set($0.compactMap(\.id)) })
    switch list {
    case .internet(let isStream, let isV6): return table.list(isStream: isStream, isV6: isV6)
    // The Unix sockets that stand in for internet sockets are left out.
    case .unix:
      return (real ?? []).filter { $0.id.flatMap { table[$0] } == nil }.flatMap { Array("\($0.line)\n".utf8) }
    }
  }
}

extension SocketTable {
  /// The sockets that have a port, as /proc/net has them: a line for each, all of one length.
  func list(isStream: Bool, isV6: Bool) -> [UInt8] {
    let titles =
      isV6
      ? "local_address                         remote_address                        st"
      : "local_address rem_address   st"
    let header = "  sl  \(titles) tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode"
    let listed = inOrder.filter { $0.isStream == isStream && $0.isV6 == isV6 && $0.local != nil }
    let lines = listed.enumerated().map { index, socket in
      let zeros = "00000000:00000000 00:00000000 00000000     0        0"
      let state = (isStream ? socket.tcpState : socket.remote == nil ? .close : .established).rawValue
      return [
        Self.text(index, width: 4, pad: " ") + ":", socket.local!.inProc(isV6: isV6),
        (socket.remote ?? SocketAddress(host: socket.anyHost, port: 0)).inProc(isV6: isV6),
        Self.hex(UInt64(state), width: 2), zeros, "\(socket.id) 1 0000000000000000 0",
      ].joined(separator: " ")
    }
    return ([header] + lines).flatMap { (line: String) -> [UInt8] in
      let padding = String(repeating: " ", count: max(0, 149 - line.utf8.count))
      return Array("\(line)\(padding)\n".utf8)
    }
  }

  private static func text(_ number: Int, width: Int, pad: Character) -> String {
    let digits = String(number)
    return String(repeating: pad, count: max(0, width - digits.count)) + digits
  }

  fileprivate static func hex(_ number: UInt64, width: Int) -> String {
    let digits = String(number, radix: 16, uppercase: true)
    return String(repeating: "0", count: max(0, width - digits.count)) + digits
  }
}

extension SocketAddress {
  /// The address in words of the processor's order, and the port.
  fileprivate func inProc(isV6: Bool) -> String {
    let words =
      isV6
      ? [host.high >> 32, host.high & 0xFFFF_FFFF, host.low >> 32, host.low & 0xFFFF_FFFF]
      : [UInt64(host.v4 ?? 0)]
    return words.map { SocketTable.hex(UInt64(UInt32($0).byteSwapped), width: 8) }.joined()
      + ":" + SocketTable.hex(UInt64(port), width: 4)
  }
}
