import EddyNode
import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

/// What TCP does when the other end is silent. The times are those of Linux.
@Suite(.threaded) struct ConnectionTimerTests {
  private let two = TwoHosts()
  private var client: Fixture { two.hosts[0] }

  typealias Options = [(level: UInt64, name: UInt64, value: Int32)]
  /// The first probe after 1 s, and two of them 1 s apart.
  private static let keepAlive: Options = [(1, 9, 1), (6, 4, 1), (6, 5, 1), (6, 6, 2)]
  private static let userTimeout: Options = [(6, 18, 2000)]

  private func set(_ options: Options) {
    for (level, name, value) in options {
      client.set(value, at: 0x7000)
      expectEqual(client.call(.setsockopt, 7, level, name, 0x7000, 4), .emulate(0))
    }
  }

  private func write() {
    client.set(UInt8(7), at: 0x7000)
    expectEqual(client.call(.write, 7, 0x7000, 1), .emulate(1))
    client.kernel.net.flush()
  }

  /// Expects that a partition ends the connection at that time, in milliseconds; nil for never.
  private func expectEnd(at end: Int?) {
    two.run(until: (end ?? 2_000_000) - 1, isCut: true)
    expectEqual(two.error(of: 7, on: 0), 0)
    guard let end else { return }
    two.run(until: end, isCut: true)
    expectEqual(two.error(of: 7, on: 0), 110)
  }

  @Test(
    arguments: [
      ([], false, nil), ([], true, 924_600), (keepAlive, false, 3000), (keepAlive, true, 924_600),
      (userTimeout, false, nil), (userTimeout, true, 2200), (userTimeout + [(1, 9, 1)], false, 7_275_000),
      (keepAlive + [(6, 18, 4500)], false, 5000), (keepAlive + [(1, 9, 0)], false, nil),
    ] as [(Options, Bool, Int?)])
  func aPartitionEndsAConnectionAsItsOptionsSay(options: Options, hasData: Bool, end: Int?) throws {
    try two.connect()
    set(options)
    write()
    two.deliver()
    if hasData { write() }
    expectEnd(at: end)
  }

  @Test func keepAliveGoesOnAfterTheEndOfWriting() throws {
    try two.connect()
    set(Self.keepAlive)
    client.machine.sockets.links[0]?.written = [.endOfFile]
    client.kernel.net.flush()
    two.deliver()
    expectEnd(at: 3000)
  }

  @Test func keepAliveBeginsWithTheAnswerToAConnectThatDoesNotWait() throws {
    two.socket(8, on: 1)
    try two.listen(8, "0.0.0.0:80", on: 1)
    two.socket(7, on: 0, isNonBlocking: true)
    set(Self.keepAlive)
    try two.call(.connect, 7, "10.0.0.2:80", on: 0)
    two.deliver()
    expectEnd(at: 3000)
  }

  @Test func dataIsSentUntilItArrives() throws {
    try two.connect()
    set(Self.userTimeout + Self.keepAlive)
    write()
    expectEqual(two.run(until: 1000, isCut: true).map(\.time), [0, 200, 600])
    expectEqual(two.run(until: 1500).map(\.time), [1400])
    expectEqual(two.hosts[1].machine.sockets.links[0]?.received, [7])
    two.run(until: 60_000)
    expectEqual(two.error(of: 7, on: 0), 0)
  }

  @Test func dataOfAConnectionThatWasGivenUpNeverArrives() throws {
    try two.connect()
    set(Self.userTimeout)
    write()
    expectEnd(at: 2200)
    expectEmpty(two.run(until: 200_000))
  }

  @Test func aLateCopyDoesNotResetAConnectionThatHasEnded() throws {
    try two.connect()
    write()
    let copy = try require(two.lines.first)
    for host in two.hosts {
      host.machine.sockets.links[0]?.written = [.closed]
      host.kernel.net.flush()
      two.deliver()
    }
    two.hosts[1].kernel.net.receive(copy.line)
    expectEmpty(two.lines)
  }

  // MARK: Requests

  @Test(
    arguments: [
      ([], [0, 1, 3, 7, 15, 31, 63], 127_000), ([(6, 7, 2)], [0, 1, 3], 7000), (userTimeout, [0, 1], 2000),
    ] as [(Options, [Int], Int)])
  func aRequestIsRepeatedAfterASecond(options: Options, seconds: [Int], end: Int) throws {
    two.socket(7, on: 0, isNonBlocking: true)
    set(options)
    try two.call(.connect, 7, "10.0.0.2:80", on: 0)
    expectEqual(two.run(until: end - 1, isCut: true).map(\.time), seconds.map { 1000 * $0 })
    expectEnd(at: end)
  }

  @Test func aRequestEndsWithItsSocket() throws {
    two.socket(7, on: 0, isNonBlocking: true)
    try two.call(.connect, 7, "10.0.0.2:80", on: 0)
    two.run(until: 500, isCut: true)
    client.machine.sockets.links[0]?.written = [.closed]
    client.kernel.net.flush()
    expectEmpty(two.run(until: 200_000))
  }

  @Test func aTimeoutEndsTheCallAndNotTheRequest() throws {
    two.socket(8, on: 1)
    try two.listen(8, "0.0.0.0:80", on: 1)
    two.socket(7, on: 0)
    client.machine.descriptors[7]?.file.timeout = 300_000_000
    for (end, result) in [(400, -115), (800, -114), (1000, 0)] {
      try expectEqual(two.call(.connect, 7, "10.0.0.2:80", on: 0), .block)
      // For other threads the socket is neither readable, writable nor hung up.
      expectEqual(client.machine.sockets.links[0]?.isConfirmed, false)
      two.run(until: end, isCut: result != 0)
      expectEqual(client.takeWoken().count, 1)
      expectEqual(client.again(), .emulate(result))
    }
  }

  @Test func shutdownEndsTheWaitOfConnect() throws {
    two.socket(7, on: 0)
    try expectEqual(two.call(.connect, 7, "10.0.0.2:80", on: 0), .block)
    expectEqual(client.call(.shutdown, 7, 2, by: client.addThread(101)), .emulate(0))
    expectEqual(client.takeWoken().map(\.thread), [100])
    expectEqual(client.again(), .emulate(-104))
  }
}
