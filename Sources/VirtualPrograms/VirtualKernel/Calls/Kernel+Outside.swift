// Nothing leaves a run. A program that tries is named in a remark.

extension Kernel {
  /// The most addresses that a node's remarks name: a program may try a whole network.
  private static let mostOutsiders = 8

  /// Remarks that a program has tried to reach an address that is not, or not only, a node's.
  func remarkOnOutside(_ address: SocketAddress) {
    guard !outsiders.contains(address), outsiders.count <= Self.mostOutsiders else { return }
    outsiders.append(address)
    if outsiders.count > Self.mostOutsiders {
      remark("more addresses outside of the cluster were tried")
    } else if address.host.isShared {
      remark("packets to \(address) reach nodes only, none outside of the cluster: nothing leaves a run")
    } else {
      remark("\(address) is outside of the cluster and was refused: nothing leaves a run")
    }
  }

  /// socket(2) for raw packets, which is the real kernel's; nil for other sockets.
  func makeRawSocket(_ call: Call) -> Decision? {
    // SOCK_RAW and SOCK_PACKET, or AF_PACKET.
    let isRaw = SocketAddress.Family.isInternet(call.int(0)) && [3, 10].contains(call.int(1) & 0xF)
    guard isRaw || call.int(0) == 17 else { return nil }
    guard hasOwnNetwork else {
      remark("a raw socket was asked for and refused: its packets would go outside of the cluster")
      return failure(.notPermitted)
    }
    remark("a raw socket was asked for: its packets reach no other node, and nothing outside of the cluster")
    return .make
  }
}
