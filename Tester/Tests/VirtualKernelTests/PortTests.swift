import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct PortTests {
  private var table = SocketTable(node: 0, hosts: Hosts(names: ["n0", "n1"]))
  private static let count = 28_232

  @Test mutating func portsRunOutForEachProtocol() {
    var ports: [UInt16] = []
    while ports.count <= Self.count, let port = table.takePort(isStream: false, at: .zero) {
      let socket = table.add(SocketID(port), isStream: false, isV6: false)
      if table.bind(socket, to: SocketAddress(host: .any, port: port), at: .zero) { ports.append(port) }
    }
    expectEqual(ports, Array(32768...60999))
    expectNotNil(table.takePort(isStream: true, at: .zero))
    table.prune(Set(ports.map(SocketID.init)).subtracting([40000]))
    expectEqual(table.takePort(isStream: false, at: .zero), 40000)
  }

  /// Those of connections that this host has ended are taken for a minute, toward the same address.
  @Test mutating func portsOfConnectionsRunOutForEachAddress() {
    let (host, server) = (Hosts.address(of: 0), SocketAddress(host: Hosts.address(of: 1), port: 80))
    var count = 0
    while count <= Self.count, let port = table.takePort(isStream: true, for: (host, server), at: .zero) {
      let link = table.addConnection(
        to: 1, local: SocketAddress(host: host, port: port), remote: server, .established)
      (link.hasSentFIN, link.isActiveClose) = (true, true)
      if count % 2 == 0 { table.remove(link, at: .zero) }
      count += 1
    }
    expectEqual(count, Self.count)
    let other = SocketAddress(host: server.host, port: 81)
    expectNotNil(table.takePort(isStream: true, for: (host, other), at: .zero))
    expectNotNil(table.takePort(isStream: true, for: (host, server), at: .zero + .seconds(60)))
  }
}
