import TesterSupport
import Testing

@testable import EddyVirtualKernel

/// What programs learn of their host: its addresses and its sockets.
@Suite(.threaded) struct InterfaceTests {
  /// The answers of SIOCGIFADDR, SIOCGIFBRDADDR and SIOCGIFNETMASK.
  @Test(arguments: [
    ("lo", ["127.0.0.1", "0.0.0.0", "255.0.0.0"]), ("eth0", ["10.0.0.2", "10.255.255.255", "255.0.0.0"]),
  ])
  func anInterfaceHasTheAddressOfItsHost(name: String, expected: [String]) throws {
    let two = TwoHosts()
    two.socket(7, on: 1, isStream: false)
    let fixture = two.hosts[1]
    func ask(_ request: UInt64, of name: String) -> (Decision, String) {
      for (index, byte) in (Array(name.utf8) + [0]).enumerated() {
        fixture.set(byte, at: 0x7000 + UInt64(index))
      }
      let decision = fixture.call(.ioctl, 7, request, 0x7000)
      var bytes = [UInt8](repeating: 0, count: 16)
      _ = bytes.withUnsafeMutableBytes { fixture.machine.read(fixture.process, at: 0x7010, into: $0) }
      return (decision, SocketAddress(bytes)?.host.description ?? "")
    }
    for index in 0..<16 { fixture.set(UInt8(0), at: 0x7000 + UInt64(index)) }
    for (request, address) in zip([0x8915, 0x8919, 0x891B] as [UInt64], expected) {
      #expect(ask(request, of: name) == (.emulate(0), address))
    }
    expectEqual(ask(0x8915, of: "eth7").0, .emulate(-19), "no such device")
    expectEqual(ask(0x8916, of: name).0, .emulate(-1), "it cannot be changed")
  }

  @Test func aNetlinkSocketOfTheHostIsReported() {
    let fixture = Fixture()
    var reasons: [String] = []
    fixture.kernel.didFindNondeterminism = { reasons.append($0) }
    expectEqual(fixture.call(.socket, 16, 3, 0), .rewrite(Syscall(.socket, [1, 3, 0, 0, 0, 0])))
    expectEqual(fixture.call(.socket, 16, 3, 9), .fail(.EPROTONOSUPPORT))
    expectEqual(fixture.call(.socket, 16, 3, 16), .passThrough)
    expectEqual(reasons.count, 1)
  }

  @Test func theGatewayIsTheLastAddressThatIsNotTheHosts() {
    let hosts = Hosts(names: ["a"], services: [Hosts.Service(name: "a", aliases: [], address: 0xAC14_FFFE)])
    expectEqual(hosts.routes(of: 0)[0].gateway, [172, 20, 255, 253])
  }

  /// Reads of /proc/net/tcp, in parts.
  @Test func theListOfSocketsHasThoseThatAreOpenAndHaveAPort() throws {
    let two = TwoHosts()
    let fixture = two.hosts[0]
    for number in 7...9 as ClosedRange<Int32> { two.socket(number, on: 0) }
    try two.listen(7, "0.0.0.0:8080", on: 0)
    try two.listen(8, "10.0.0.1:8081", on: 0)
    fixture.machine.sockets.closed = [8]
    fixture.machine.descriptors[3] = .init(file: OpenFile(.procfs("2/net/tcp")))
    var text = ""
    while case .emulate(let count) = fixture.call(.read, 3, 0x9000, 100), count > 0 {
      text += String(
        decoding: (0..<count).map { fixture.get(UInt8.self, at: 0x9000 + UInt64($0))! }, as: UTF8.self)
    }
    let lines = text.split(separator: "\n")
    expectEqual(lines.count, 2)
    expectEach(lines) { $0.utf8.count == 149 }
    expectPrefix(lines[0], "  sl  local_address rem_address   st ")
    expectPrefix(lines[1], "   0: 00000000:1F90 00000000:0000 0A 00000000:00000000 ")
    expectEqual(lines[1].split(separator: " ")[9], "7", "the socket by which a process has it")
  }

  /// The real kernel's list may be unreadable. Then no socket is known to be closed.
  @Test func anUnreadableListForgetsNoSocket() throws {
    let two = TwoHosts()
    let fixture = two.hosts[0]
    two.socket(7, on: 0)
    try two.listen(7, "0.0.0.0:8080", on: 0)
    fixture.machine.sockets.isListed = false
    fixture.machine.descriptors[3] = .init(file: OpenFile(.procfs("2/net/tcp")))
    expectEqual(fixture.call(.read, 3, 0x9000, 1000), .emulate(300), "titles and the socket")
    expectEqual(two.address(.getsockname, 7, on: 0), "0.0.0.0:8080")
  }

  @Test func theListOfUnixSocketsHasNoneOfTheInternet() {
    let two = TwoHosts()
    let fixture = two.hosts[0]
    two.socket(7, on: 0)
    fixture.machine.descriptors[5] = .init(file: OpenFile(.stream))
    fixture.machine.descriptors[3] = .init(file: OpenFile(.procfs("2/net/unix")))
    expectEqual(fixture.call(.read, 3, 0x9000, 100), .emulate(11), "titles, 3 and 5")
    expectEqual(fixture.get(UInt8.self, at: 0x9009), UInt8(ascii: "5"))
  }
}
