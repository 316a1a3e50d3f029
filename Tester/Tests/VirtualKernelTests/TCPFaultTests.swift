import EddyHistory
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct TCPFaultTests {
  private let two = TwoHosts()
  private var net: NetStack { two.hosts[0].kernel.net }
  private var received: [UInt8] { two.hosts[1].machine.sockets.links[0]?.received ?? [] }
  private var hasEnded: Bool { two.hosts[1].machine.sockets.links[0]?.hasEnded == true }

  /// Connects, writes, and ends the stream. No time passes.
  @discardableResult
  private func write(count: Int) throws -> [UInt8] {
    try two.connect()
    let bytes: [UInt8] = (0..<count).map { UInt8($0 % 251) }
    two.hosts[0].machine.sockets.links[0]?.written = [.data(bytes), .endOfFile]
    net.flush()
    two.deliver()
    return bytes
  }

  @Test(arguments: [1449, 40_000])
  func `a split write arrives in whole frames, and before the end of the stream`(count: Int) throws {
    net.faults.chances[.split] = 1
    let bytes = try write(count: count)
    let first = received.count
    expectGreater(first, 0)
    expectLess(first, count)
    expectEqual(first % 1448, 0)
    expectTrue(!hasEnded)
    two.run(until: 10)
    expectEqual(received, bytes)
    expectTrue(hasEnded)
  }

  @Test func `a write that fits into a frame is not split`() throws {
    net.faults.chances[.split] = 1
    let bytes = try write(count: 1448)
    expectEqual(received, bytes)
  }

  @Test func `a reset loses the write and reaches both ends, even after a partition`() throws {
    net.faults.chances[.reset] = 1
    try write(count: 10)
    two.run(until: 10, isCut: true)
    expectEqual(two.error(of: 7, on: 0), 104)
    expectEqual(two.error(of: 9, on: 1), 0)
    two.run(until: 1000)
    expectEqual(two.error(of: 9, on: 1), 104)
    expectEmpty(received)
  }

  @Test(arguments: [0, 1]) func `the connections of a spared node have no fault`(node: Int) throws {
    net.faults.chances[.reset] = 1
    net.faults.chances[.split] = 1
    net.faults.spared = [.reset: [node], .split: [node]]
    let bytes = try write(count: 5000)
    expectEqual(received, bytes)
  }
}
