import EddyHistory
import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct ConnectionWaitTests {
  private let two = TwoHosts()
  private let oneSecond: Instant = .zero + .seconds(1)

  private var state: Wait.State? {
    two.hosts[0].kernel.net.waits(of: two.hosts[0].main, among: two.hosts.map(\.kernel.net)) { _ in [] }
      .first?.state
  }

  /// The client sends a request, and polls for a second.
  private func send(_ request: String) throws {
    let client: Fixture = two.hosts[0]
    try two.connect()
    client.machine.store(bytes: Array(request.utf8)[...], at: 0x7000, of: client.process)
    client.call(.write, 7, 0x7000, UInt64(request.utf8.count))
    client.kernel.net.flush()
    client.set(PollRequest(7, 1), at: 0x8000)
    expectEqual(client.call(.poll, 0x8000, 1, 9000), .block)
    two.run(until: 1000)
  }

  @Test(arguments: [("LPOP", Wait.Need.answer), ("BLPOP", .data)])
  func aLongPollNeedsNoAnswer(command: String, need: Wait.Need) throws {
    try send("*2\r\n$\(command.count)\r\n\(command)\r\n$1\r\nq\r\n")
    expectEqual(state?.need, need)
    expectEqual(state?.manner, .blocked(timeout: .seconds(9)))
    expectEqual(state?.peerState, .open)
  }

  @Test(arguments: [Wait.Loss.powerLoss, .newContainer]) func theFirstLossCounts(loss: Wait.Loss) throws {
    try send("a")
    two.hosts[1].kernel.net.losePower(as: loss)
    two.run(until: 2000)
    two.hosts[1].kernel.net.losePower()
    expectEqual(state?.peerState, .gone(loss, at: oneSecond))
  }

  @Test func aCloseCountsOnlyIfItIsLost() throws {
    try send("a")
    two.hosts[1].machine.sockets.links[0]?.written = [.closed]
    two.hosts[1].kernel.net.flush()
    expectEqual(state?.peerState, nil)
    two.run(until: 3000, isCut: true)
    expectEqual(state?.peerState, .gone(.lostClose, at: oneSecond))
  }
}
