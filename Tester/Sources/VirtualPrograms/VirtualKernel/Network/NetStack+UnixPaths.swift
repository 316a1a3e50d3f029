// A network namespace does not isolate Unix sockets that have a path. So the model refuses the sockets that no program of the
// run has bound.

extension NetStack {
  /// `sizeof(struct sockaddr_un)`.
  private static let unixAddressLength = 110

  /// Fails a connect or a send whose destination is a socket of the host. Nil for other destinations.
  func rejectHostSocket(_ call: Syscall, _ thread: VirtualThread) -> Decision? {
    guard
      let path = destinationPaths(of: call, thread.process).first(where: {
        !unix.mayReachSocket(at: $0, by: thread)
      })
    else {
      return nil
    }
    kernel.warn(
      "the host's Unix socket \(path) was blocked, because a run has no access outside the cluster",
      about: "unix-socket \(path)")
    return .fail(.ECONNREFUSED)
  }

  func boundUnixSocket(_ call: Syscall, _ thread: VirtualThread) {
    let arguments = AddressArguments(call)
    guard let path = unixPath(at: arguments.addr, length: arguments.length, thread.process) else { return }
    unix.didBindSocket(at: path, by: thread, wallTime: kernel.wallTime)
  }

  private func destinationPaths(of call: Syscall, _ process: VirtualProcess) -> [String] {
    let path: String?
    switch call.number {
    case .connect:
      path = unixPath(at: AddressArguments(call).addr, length: AddressArguments(call).length, process)
    case .sendto:
      path = unixPath(
        at: call.io.peerAddress, length: Int(Int32(truncatingIfNeeded: call.io.addrlen)), process)
    case .sendmsg:
      path = (try? host.messageHeader(of: call, process)).flatMap {
        unixPath(at: $0.name, length: Int($0.nameLength), process)
      }
    default: return (0..<call.io.messageCount).flatMap { destinationPaths(of: call.message($0), process) }
    }
    return path.map { [$0] } ?? []
  }

  /// `sun_path`. Nil for another address family, and for an abstract address.
  private func unixPath(at address: UInt64, length: Int, _ process: VirtualProcess) -> String? {
    guard address != 0, (3...Self.unixAddressLength).contains(length),
      let bytes = host.bytes(length, at: address, of: process),
      SocketAddress.family(of: bytes) == AF_UNIX, bytes[2] != 0
    else { return nil }
    return String(decoding: bytes.dropFirst(2).prefix { $0 != 0 }, as: UTF8.self)
  }
}
