import TesterSupport
import Testing

@testable import EddyVirtualKernel

/// The `localhost` of a suite on host 0. Host 1 publishes its port 80 at 8080.
@Suite(.threaded) struct LocalhostTests {
  private func makeHosts(localhost: Int?) -> TwoHosts {
    let suite = Hosts.Service(name: "suite", aliases: [], address: nil, localhost: localhost)
    let api = Hosts.Service(name: "api", aliases: [], address: nil, publishedPorts: [8080: 80])
    return TwoHosts(Hosts(names: ["suite", "api"], services: [suite, api]))
  }

  /// Returns whether the connection has reached the server on host 1.
  private func connect(_ two: TwoHosts, to address: String, server: String) throws -> Bool {
    two.socket(8, on: 1, isV6: server.hasPrefix("["))
    try two.listen(8, server, on: 1)
    two.socket(7, on: 0, isV6: address.hasPrefix("["), isNonBlocking: true)
    try two.call(.connect, 7, address, on: 0)
    two.deliver()
    return two.hosts[1].kernel.net.hasAcceptedConnection
  }

  @Test(arguments: ["127.0.0.1:8080", "[::1]:8080"])
  func `only a suite reaches a published port`(address: String) throws {
    let two = makeHosts(localhost: 0)
    expectTrue(try connect(two, to: address, server: "0.0.0.0:80"))
    expectEqual(two.address(.getpeername, 7, on: 0), address)
    expectTrue(try !connect(makeHosts(localhost: nil), to: address, server: "0.0.0.0:80"))
    expectTrue(try !connect(makeHosts(localhost: 0), to: address, server: "127.0.0.1:80"))
  }

  @Test(arguments: ["127.0.0.1", "[::1]"])
  func `a copy is a local client of its application`(host: String) throws {
    let two = makeHosts(localhost: 1)
    expectTrue(try connect(two, to: "127.0.0.1:90", server: "\(host):90"))
    two.hosts[1].machine.descriptors[9] = .init(file: OpenFile(.stream))
    two.hosts[1].kernel.returned(Syscall(.accept4, [8, 0, 0, 0, 0, 0]), 9, by: two.hosts[1].main)
    expectEqual(two.address(.getpeername, 9, on: 1), "\(host):32768")
  }

  @Test(arguments: [false, true])
  func `a server of the suite wins while it listens`(isClosed: Bool) throws {
    let two = makeHosts(localhost: 1)
    two.socket(6, on: 0)
    try two.listen(6, "127.0.0.1:8080", on: 0)
    if isClosed { two.hosts[0].machine.sockets.closed.insert(6) }
    try expectEqual(connect(two, to: "127.0.0.1:8080", server: "0.0.0.0:80"), isClosed)
  }
}
