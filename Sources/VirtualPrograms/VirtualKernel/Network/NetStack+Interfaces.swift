// What a program sees of its host's network: the addresses of interfaces, and the lists of sockets.

extension NetStack {
  /// ioctl(2) with `SIOCGIFADDR` and its variants, which Linux rejects on a Unix socket.
  func describeInterface(_ socket: Socket, _ call: Syscall, _ process: VirtualProcess) throws(ErrorNumber)
    -> Decision
  {
    let (request, ifreq) = call.ioctl
    guard [SIOCGIFADDR, SIOCGIFDSTADDR, SIOCGIFBRDADDR, SIOCGIFNETMASK].contains(request) else {
      throw .EPERM
    }
    guard !socket.isV6 else { return .passThrough }
    guard let name = host.bytes(IFNAMSIZ, at: ifreq, of: process) else { throw .EFAULT }
    let isLoopback: Bool
    switch String(decoding: name.prefix { $0 != 0 }, as: UTF8.self) {
    case "lo": isLoopback = true
    // lo:1 has the host's address if Linux cannot create eth0.
    case "eth0", "lo:1": isLoopback = false
    default: throw .ENODEV
    }
    let own = isLoopback ? InternetAddress.loopback : table.hosts.address(of: table.node)
    let mask = isLoopback ? 0xFF00_0000 : table.hosts.mask(of: table.node)
    let address: InternetAddress =
      switch request {
      case SIOCGIFBRDADDR: isLoopback ? .any : InternetAddress((own.v4 ?? 0) | ~mask)
      case SIOCGIFNETMASK: InternetAddress(mask)
      default: own
      }
    let bytes = SocketAddress(host: address, port: 0).bytes(isV6: false)
    return host.store(bytes: bytes[...], at: ifreq + UInt64(IFNAMSIZ), of: process)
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
