// A program's view of its host's network: the addresses of interfaces, and the list of sockets.

extension Kernel {
  /// ioctl(2) with SIOCGIFADDR and its like, which the real kernel refuses to a Unix socket. A struct ifreq is a name of 16
  /// bytes and an address.
  func describeInterface(_ socket: Socket, _ call: Call, _ thread: VirtualThread) -> Decision {
    // Odd requests read an address, even ones set it.
    guard call.int(1) % 2 != 0 else { return failure(.notPermitted) }
    guard !socket.isV6 else { return .make }
    guard let name = bytes(16, at: call.arguments[2], thread) else { return failure(.badAddress) }
    let isLoopback: Bool
    switch String(decoding: name.prefix { $0 != 0 }, as: UTF8.self) {
    case "lo": isLoopback = true
    // lo:1 has the host's address where the kernel cannot make eth0.
    case "eth0", "lo:1": isLoopback = false
    default: return failure(.noDevice)
    }
    let host = isLoopback ? InternetAddress.loopback : sockets.hosts.address(of: sockets.node)
    let mask = isLoopback ? 0xFF00_0000 : sockets.hosts.mask(of: sockets.node)
    let address: InternetAddress =
      switch call.int(1) {
      case 0x8919: isLoopback ? .any : InternetAddress((host.v4 ?? 0) | ~mask)  // SIOCGIFBRDADDR
      case 0x891B: InternetAddress(mask)  // SIOCGIFNETMASK
      default: host
      }
    let answer = SocketAddress(host: address, port: 0).bytes(isV6: false)
    let isStored = answer.withUnsafeBytes {
      machine.write(thread.process, at: call.arguments[2] + 16, $0)
    }
    return isStored ? .complete(0) : failure(.badAddress)
  }

  /// A read of /proc/net/tcp and its like, which netstat, ss and lsof show.
  func read(_ list: SocketList, _ call: Call, _ thread: VirtualThread) -> Decision {
    carryData()
    let unix = machine.unixSockets(thread.process)
    sockets.prune(unix.map { Set($0.compactMap(\.id)) })
    let list: [UInt8] =
      switch list {
      case .internet(let isStream, let isV6): sockets.list(isStream: isStream, isV6: isV6)
      // Internet sockets are Unix sockets in the real kernel: they are left out here.
      case .unix:
        (unix ?? []).filter { $0.id.flatMap { sockets[$0] } == nil }.flatMap { Array($0.line.utf8) + [10] }
      }
    return read(invented: list, call, thread)
  }

  /// Answers a read of a file in /proc from another text.
  func read(invented text: [UInt8], _ call: Call, _ thread: VirtualThread) -> Decision {
    let place = machine.advance(call.int(0), by: 0, thread)
    let part = text.dropFirst(place).prefix(Int(min(call.arguments[2], 1 << 20)))
    guard part.withUnsafeBytes({ machine.write(thread.process, at: call.arguments[1], $0) }) else {
      return failure(.badAddress)
    }
    _ = machine.advance(call.int(0), by: part.count, thread)
    return .complete(part.count)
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
      let state = (isStream ? socket.connectionState : socket.remote == nil ? .close : .established).rawValue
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
