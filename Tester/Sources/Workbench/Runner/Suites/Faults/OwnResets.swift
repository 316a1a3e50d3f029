import EddyHistory
import EddyServices
import EddyTraffic

/// Chooses the resets of the suite's own connections, which test the code that runs inside it.
struct OwnResets {
  private struct Candidate {
    let index: Int
    let family: SuiteFault.Family
    /// The number of earlier calls that differ from it only in numbers.
    let repetition: Int
    /// The number of earlier calls of its kind with the same `repetition`.
    let round: Int
  }

  private(set) var faults: [SuiteFault] = []

  init(_ pass: SuiteRun.Pass, _ peers: SuitePeers, services: [ServiceDefinition]) {
    let spared: Set<String> = Set(services.filter { $0.sparedFrom.contains(.network) }.map(\.name))
    let calls: [SuiteCall] = pass.calls
    var counts: [String: Int] = [:]
    var candidates: [Candidate] = []
    for (index, call) in calls.enumerated() where call.effect != .setup && call.twins(in: pass.span) != nil {
      guard [.dependency, .unclear].contains(peers.role(of: call.callee)),
        spared.isDisjoint(with: [call.caller, call.callee])
      else { continue }
      let kind: String = "\(call.kind) \(call.subject)"
      let isFirst: Bool = call.effect == .change || counts.next("other \(kind)") == 0
      let repetition: Int = counts.next("work \(call.work) \(isFirst)")
      let round: Int = counts.next("round \(kind) \(repetition) \(isFirst)")
      candidates.append(
        Candidate(index: index, family: isFirst ? .own : .laterRead, repetition: repetition, round: round))
    }
    func rank(_ one: Candidate) -> (Int, Int, Int) {
      (one.repetition, calls[one.index].effect == .change ? 0 : 1, one.round)
    }
    for candidate in candidates.sorted(by: { rank($0) < rank($1) }) {
      let call: SuiteCall = calls[candidate.index]
      // The twins of a read rarely differ, so it loses only its reply.
      for isRequest in call.effect == .change ? [false, true] : [false] {
        guard let twins = call.twins(in: pass.span),
          let write = call.writes.first(where: { $0.messages[0] == (isRequest ? twins.request : twins.reply) }
          )
        else { continue }
        var fault = SuiteFault(
          .cut(.reset), at: SuiteTarget(call: call, write: write, isAnswer: false, owner: candidate.index),
          in: pass.span)
        (fault.family, fault.peer) = (candidate.family, peers.role(of: call.callee))
        fault.isRepetition = candidate.repetition > 0
        faults.append(fault)
      }
    }
  }
}
