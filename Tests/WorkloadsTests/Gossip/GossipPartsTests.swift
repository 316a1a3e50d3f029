import EddyNode
import EddyTiming
import TestThreads
import Testing

@testable import EddyWorkloads

@Suite(.threaded) struct PeerProgressTests {

  private func vector(_ counts: Int...) -> VersionVector {
    var vector = VersionVector()
    for (origin, count) in counts.enumerated() { vector.raise(origin, to: count) }
    return vector
  }

  private func at(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  @Test func `retries back off until entries are acknowledged`() {
    var retransmission = Retransmission()
    retransmission.expect(vector(1), since: at(0))
    let times = stride(from: 0, to: 5000, by: 100).filter { time in
      guard retransmission.takeTimeout(.milliseconds(100), at: at(time)) else { return false }
      retransmission.expect(vector(1), since: at(time))
      return true
    }
    #expect(times == [100, 300, 700, 1500, 3100, 4700])
    retransmission.expect(vector(2), since: at(4800))
    retransmission.noteAcknowledged(vector(1))
    #expect(
      [4899, 4900].map { retransmission.takeTimeout(.milliseconds(100), at: at($0)) } == [false, true])
  }

  @Test func whatIsSentAgainIsWhatWasNotAcknowledged() {
    var log = GossipLog()
    let origin = log.index(of: Origin(node: 0, incarnation: 1))
    for number in 0..<3 { log.append(RawJSON(number), origin: origin) }
    var progress = PeerProgress()
    progress.noteSent(log.offered, at: at(0))
    progress.noteHas(origin, 1)
    #expect(!progress.lacksEntries(of: log))
    progress.resetToAcknowledged()
    #expect(progress.entries(of: log, within: .max)?.map(\.first) == [1])
  }

  /// A complete message says that the peer lacks what it does not name.
  @Test func anAssumptionGivesWayToWhatThePeerSays() {
    var progress = PeerProgress()
    progress.assumeDelivered(vector(4, 2))
    #expect(progress.sent == vector(4, 2))
    progress.noteHas(exactly: vector(4))
    #expect(progress.sent == vector(4))
  }

  @Test func theLargestRequestIsKept() {
    var progress = PeerProgress()
    for isComplete in [false, true, false] { progress.noteRequest(forEverything: isComplete) }
    #expect(progress.request == .everything)
  }
}

@Suite(.threaded) struct PeerTests {
  @Test func aPeerIsAskedOnceAnInterval() {
    var peer = Peer()
    let asked = [0, 99, 100, 150, 200].map {
      peer.takeCorrection(at: .zero + .milliseconds($0), interval: .milliseconds(100))
    }
    #expect(asked == [true, false, true, false, true])
  }
}

@Suite(.threaded) struct FailureDetectorTests {

  private func at(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  /// That the peer is heard does not show that it hears.
  @Test func aSuspectedPeerIsProvedByWhatWasSentSince() {
    var detector = FailureDetector(peers: 2)
    detector.suspect(1, since: at(1000))
    detector.noteMessage(Timestamp(at(7)), from: 1, at: at(1100), isDelayed: false)
    detector.noteEcho(.init(stamp: Timestamp(at(900)), held: .zero), from: 1)
    #expect(!detector.isProved(1))
    detector.noteEcho(.init(stamp: Timestamp(at(1000)), held: .zero), from: 1)
    #expect(detector.isProved(1))
  }

  @Test func aMessageThatWasOvertakenIsNotEchoed() {
    var detector = FailureDetector(peers: 2)
    detector.noteMessage(Timestamp(microseconds: 9), from: 1, at: at(10), isDelayed: false)
    #expect(detector.isOvertaken(Timestamp(microseconds: 9), from: 1))
    #expect(detector.isOvertaken(Timestamp(microseconds: 8), from: 1))
    detector.noteMessage(Timestamp(microseconds: 8), from: 1, at: at(20), isDelayed: false)
    #expect(
      detector.echo(to: 1, at: at(30)) == .init(stamp: Timestamp(microseconds: 9), held: .milliseconds(20)))
    detector.noteRestart(of: 1)
    #expect(detector.echo(to: 1, at: at(30)) == nil)
  }

}

@Suite(.threaded) struct PacingTests {
  private let fresh = Pacing(peers: 2, options: .init(window: .milliseconds(400)), at: .zero)

  private func at(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  /// RFC 3550, section 6.4.1: the time since the stamp, without that for which the peer has held it.
  @Test func anEchoMeasuresTheRoundTripWithoutTheTimeItWasHeld() {
    var pacing = fresh
    #expect(pacing.timeout(of: 1) == .milliseconds(500))
    for tick in 1...5 { _ = pacing.noteTick(at: at(100 * tick)) }
    pacing.noteEcho(.init(stamp: Timestamp(at(100)), held: .milliseconds(250)), from: 1, at: at(550))
    #expect(pacing.roundTrip(of: 1) == .milliseconds(200))
  }

  @Test func aNodeCatchesUpFromALateTickUntilOneComesInTime() {
    var pacing = fresh
    #expect(pacing.noteTick(at: at(100)) == false)
    #expect(!pacing.isCatchingUp(at: at(210)))
    #expect(pacing.isCatchingUp(at: at(211)))
    #expect(pacing.noteTick(at: at(900)) == true)
    #expect(pacing.isCatchingUp(at: at(901)))
    #expect(pacing.noteTick(at: at(1000)) == false)
    #expect(!pacing.isCatchingUp(at: at(1001)))
  }

  @Test func `a machine whose ticks are all late still retransmits`() {
    var pacing = fresh
    #expect([120, 240, 360].map { pacing.noteTick(at: at($0)) } == [true, false, false])
  }

  @Test func `a queue slows everything down until it has drained`() {
    var pacing = fresh
    func receive(sent: Int, after delay: Int) {
      for tick in [-200, -100, 0] { _ = pacing.noteTick(at: at(sent + delay + tick)) }
      pacing.noteEcho(.init(stamp: Timestamp(at(sent)), held: .zero), from: 1, at: at(sent + delay))
    }
    receive(sent: 1000, after: 0)
    receive(sent: 1001, after: 1000)
    #expect(pacing.allowsEarlySend, "one long delay is bad luck")
    receive(sent: 1400, after: 1000)
    let waits = [
      pacing.timeout(of: 1), pacing.retransmitTimeout(of: 1), pacing.tolerance(of: 1), pacing.longestElection,
    ]
    #expect(waits.allSatisfy { $0 > .milliseconds(2800) } && pacing.roundInterval > .milliseconds(900))
    #expect(!pacing.allowsEarlySend && !pacing.isFast(1))
    receive(sent: 3000, after: 0)
    #expect(pacing.allowsEarlySend && pacing.roundInterval == .milliseconds(400))
  }
}

@Suite(.threaded) struct RejoinProbesTests {
  @Test func aNodeIntroducesItselfOnceAndTriesToReturnMoreAndMoreRarely() {
    var probes = RejoinProbes(interval: .seconds(2), at: .zero)
    #expect((0...10).filter { probes.takeIntroduction(at: .zero + .seconds($0)) } == [2])
    #expect((0...100).filter { probes.takeReturn(at: .zero + .seconds($0)) } == [2, 4, 8, 16, 32, 64, 96])
    probes.restart(at: .zero + .seconds(100), atOnce: true)
    #expect((100...106).filter { probes.takeReturn(at: .zero + .seconds($0)) } == [100, 102, 106])
  }
}
