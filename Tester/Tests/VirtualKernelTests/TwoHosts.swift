import EddyNode
import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

extension Segment {
  init?(_ line: [UInt8]) {
    guard let message = try? Message(parsing: line) else { return nil }
    self.init(message: message)
  }
}

/// Two hosts whose programs the test plays, and the lines between them.
final class TwoHosts {
  let hosts: [Fixture]
  private(set) var lines: [(line: [UInt8], to: Int)] = []

  init(_ names: Hosts = Hosts(names: ["n0", "n1"])) {
    hosts = (0..<2).map { Fixture(node: $0, hosts: names) }
    for host in hosts {
      host.kernel.net.sendLine = { [unowned self] line, node, _, _ in lines.append((line, node)) }
    }
  }

  /// Lets time pass. In a partition, what a host sends is lost, and comes back to it if the network reports that.
  ///
  /// - Returns: The segments that were sent, with their times in milliseconds.
  @discardableResult
  func run(until end: Int, isCut: Bool = false) -> [(time: Int, segment: Segment)] {
    var sent: [(time: Int, segment: Segment)] = []
    let limit = Instant.zero + .milliseconds(end)
    while true {
      let time = hosts[0].kernel.now.nanoseconds / 1_000_000
      deliver { lines in
        sent += lines.compactMap { Segment($0.line) }.map { (time, $0) }
        if isCut {
          lines = lines.filter { Segment($0.line)?.content.isLossy == false }.map { ($0.line, 1 - $0.to) }
        }
      }
      guard hosts[0].kernel.now < limit else { return sent }
      let next = (hosts.compactMap(\.kernel.nextDeadline) + [limit]).min() ?? limit
      for host in hosts { host.kernel.advance(to: next) }
    }
  }

  /// A connection from socket 7 of host 0 to host 1, accepted there as socket 9.
  func connect() throws {
    socket(8, on: 1)
    try listen(8, "0.0.0.0:80", on: 1)
    socket(7, on: 0, isNonBlocking: true)
    try expectEqual(call(.connect, 7, "10.0.0.2:80", on: 0), .emulate(-115))
    try expectEqual(call(.connect, 7, "10.0.0.2:80", on: 0), .emulate(-114))
    deliver()
    hosts[1].machine.descriptors[9] = .init(file: OpenFile(.stream))
    hosts[1].kernel.returned(Syscall(.accept4, [8, 0, 0, 0, 0, 0]), 9, by: hosts[1].main)
  }

  /// Makes a socket, whose number the test chooses.
  func socket(
    _ number: Int32, on host: Int, isStream: Bool = true, isV6: Bool = false, isNonBlocking: Bool = false
  ) {
    let fixture = hosts[host]
    fixture.machine.descriptors[number] = .init(file: OpenFile(.stream, isNonBlocking: isNonBlocking))
    let call = Syscall(.socket, [isV6 ? 10 : 2, isStream ? 1 : 2, 0, 0, 0, 0])
    expectEqual(
      fixture.kernel.decide(call, by: fixture.main),
      .rewrite(Syscall(.socket, [1, isStream ? 1 : 2, 0, 0, 0, 0])))
    fixture.kernel.returned(call, Int(number), by: fixture.main)
  }

  /// Makes a call that names an address.
  @discardableResult
  func call(_ call: SyscallNumber, _ number: Int32, _ address: String, on host: Int) throws -> Decision {
    let address = try require(SocketAddress(address[...]))
    let bytes = address.bytes(isV6: address.host.v4 == nil)
    let fixture = hosts[host]
    _ = bytes.withUnsafeBytes { fixture.machine.write(fixture.process, at: 0x5000, $0) }
    return fixture.call(call, UInt64(number), 0x5000, UInt64(bytes.count))
  }

  func listen(_ number: Int32, _ address: String, on host: Int) throws {
    try expectEqual(call(.bind, number, address, on: host), .emulate(0))
    expectEqual(
      hosts[host].call(.listen, UInt64(number), 5),
      .rewrite(Syscall(.listen, [UInt64(number), 4096, 0, 0, 0, 0])))
  }

  /// The address that a call tells.
  func address(_ call: SyscallNumber, _ number: Int32, on host: Int) -> String {
    let fixture = hosts[host]
    fixture.set(Int32(28), at: 0x6000)
    guard fixture.call(call, UInt64(number), 0x6100, 0x6000) == .emulate(0) else { return "" }
    var bytes = [UInt8](repeating: 0, count: Int(fixture.get(Int32.self, at: 0x6000) ?? 0))
    _ = bytes.withUnsafeMutableBytes { fixture.machine.read(fixture.process, at: 0x6100, into: $0) }
    return SocketAddress(bytes)?.description ?? ""
  }

  /// Delivers everything, and what that leads to. `order` changes the order of what is on its way.
  func deliver(_ order: (inout [(line: [UInt8], to: Int)]) -> Void = { _ in }) {
    while !lines.isEmpty {
      var next = lines
      lines = []
      order(&next)
      for entry in next { hosts[entry.to].kernel.net.receive(entry.line) }
      for host in hosts { host.kernel.net.flush() }
    }
  }

  func error(of number: Int32, on host: Int) -> Int32? {
    let fixture = hosts[host]
    fixture.set(Int32(4), at: 0x6000)
    // What the model does not know the real kernel answers, which has no error here.
    guard fixture.call(.getsockopt, UInt64(number), 1, 4, 0x6100, 0x6000) != .passThrough else { return 0 }
    return fixture.get(Int32.self, at: 0x6100)
  }
}
