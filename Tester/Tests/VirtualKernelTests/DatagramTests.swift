import TesterSupport
import Testing

@testable import EddyVirtualKernel

/// UDP between hosts, and toward what is none.
@Suite(.threaded) struct DatagramTests {
  private let two = TwoHosts()

  private func set(
    _ level: UInt64, _ name: UInt64, _ value: some BitwiseCopyable, of socket: UInt64, on host: Int
  ) {
    two.hosts[host].set(value, at: 0x8000)
    two.hosts[host].call(.setsockopt, socket, level, name, 0x8000, UInt64(MemoryLayout.size(ofValue: value)))
  }

  /// Sends a byte from socket 6 of host 0.
  private func send(to text: String) throws -> Decision {
    let (address, host) = (try require(SocketAddress(text[...])), two.hosts[0])
    let name = address.bytes(isV6: false)
    _ = name.withUnsafeBytes { host.machine.write(host.process, at: 0x5000, $0) }
    defer { two.deliver() }
    return host.call(.sendto, 6, 0x5000, 1, 0, 0x5000, UInt64(name.count))
  }

  private func unread(_ socket: SocketID, on host: Int) -> [Datagram] {
    Array(two.hosts[host].kernel.net.table[socket]?.datagrams.unread ?? [])
  }

  init() { two.socket(6, on: 0, isStream: false) }

  @Test func aDatagramToTheOutsideIsRefusedWithARemark() throws {
    try expectEqual(send(to: "192.0.2.1:53"), .emulate(-101))
    try expectEqual(two.call(.connect, 6, "10.0.0.9:53", on: 0), .emulate(-101))
    expectEqual(two.hosts[0].remarks.map { $0.prefix { $0 != " " } }, ["192.0.2.1:53", "10.0.0.9:53"])
    for port in 1...100 { _ = try send(to: "192.0.2.1:\(port)") }
    expectEqual(two.hosts[0].remarks.count, 9)
  }

  @Test func aRawSocketIsNamedAndRefusedWhereItsPacketsWouldLeave() {
    expectEqual(two.hosts[0].call(.socket, 2, 3, 1), .passThrough)
    two.hosts[0].kernel.net.hasNetworkNamespace = false
    expectEqual(two.hosts[0].call(.socket, 17, 2, 0), .emulate(-1))
    expectEqual(two.hosts[0].remarks.map { $0.contains("raw socket") }, [true, true])
  }

  @Test func multicastAndBroadcastReachOtherNodes() throws {
    two.socket(5, on: 1, isStream: false)
    try two.call(.bind, 5, "0.0.0.0:53", on: 1)
    try expectEqual(send(to: "233.252.0.1:53"), .emulate(1))
    set(0, 35, UInt64(0x0100_FCE9), of: 5, on: 1)
    try expectEqual(send(to: "233.252.0.1:53"), .emulate(1))
    try expectEqual(send(to: "10.255.255.255:53"), .emulate(-13))
    set(1, 6, Int32(1), of: 6, on: 0)
    try expectEqual(send(to: "10.255.255.255:53"), .emulate(1))
    expectEqual(
      unread(5, on: 1).map { "\($0.to) \($0.marks.hopLimit)" },
      [
        "233.252.0.1:53 1", "10.255.255.255:53 64",
      ])
    expectEqual(two.hosts[0].remarks.count, 2)
  }

  /// As after a kill of a server that has not read all.
  @Test func aClosedSocketThatWasFullLeavesItsPortToAnother() throws {
    for socket: Int32 in [4, 5] {
      two.socket(socket, on: 1, isStream: false)
      set(1, 2, Int32(1), of: UInt64(socket), on: 1)
      set(1, 8, Int32(0), of: UInt64(socket), on: 1)
      try expectEqual(two.call(.bind, socket, "0.0.0.0:53", on: 1), .emulate(0))
    }
    for _ in 0..<5 { _ = try send(to: "10.0.0.2:53") }
    expectEqual(unread(4, on: 1).count, 0)
    expectEqual(unread(5, on: 1).count, 2)
    two.hosts[1].machine.sockets.closed.insert(5)
    _ = try send(to: "10.0.0.2:53")
    expectEqual(unread(4, on: 1).count, 1)
  }
}
