import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

// The seeds in which a project loses what it has declared in `may_lose`.

extension Swarm {
  typealias Loss = (fault: Fault, victim: String)

  /// The losses of each turn. Within one lap of the scenarios, each member is killed once and cut off once.
  ///
  /// All groups lose members together, because a quorum may matter only when another group has lost its leader. Later laps
  /// shuffle the members, so that any of them can meet.
  func failovers(inLap lap: UInt64) -> [[Loss]] {
    guard let project = target.project, !isGiven(.nemesis, .fault) else { return [] }
    var random = SeededGenerator(seed: lap, stream: .failoverOrder)
    let groups: [[[Loss]]] = project.lossGroups.map { group in
      let kinds: [Fault] = [.kill, .partition]
      return lap == 0
        ? turns(losing: group.count, of: group.members, by: kinds)
        : turns(losing: group.count, of: random.shuffle(group.members), by: random.shuffle(kinds))
    }.filter { !$0.isEmpty }
    let count: Int = groups.map(\.count).max() ?? 0
    return (0..<count).map { turn in groups.flatMap { $0[turn % $0.count] } }
  }

  private func turns(losing count: Int, of members: [String], by kinds: [Fault]) -> [[Loss]] {
    let options: TestOptions = asked.options
    let isolates: Bool = !isGiven(.partitions) || options.partitions.contains(.one)
    var turns: [[Loss]] = []
    for fault in kinds where options.canHit(fault) && (fault == .kill || isolates) {
      let victims: [String] = members.filter(names(hitBy: fault).contains)
      for first in stride(from: 0, to: victims.count, by: count) {
        turns.append((0..<min(count, victims.count)).map { (fault, victims[(first + $0) % victims.count]) })
      }
    }
    return turns
  }

  /// Scripts one fault for each victim, so that reruns can tell which of them a failure needs.
  func drawFailover(_ turn: Int, inLap lap: UInt64, into options: inout TestOptions) {
    let start: Duration = startOfFailover(in: options)
    options.keepsFaults = true
    for (fault, victim) in failovers(inLap: lap)[turn] {
      let others: [String] = names(hitBy: .partition).filter { $0 != victim }
      options.script.append(
        ScriptedFault(fault == .kill ? .kill([victim]) : .partition([[victim], others]), from: start))
    }
  }

  /// In the third quarter of the load: replicas have had time to catch up, and drivers still meet the failover.
  private func startOfFailover(in options: TestOptions) -> Duration {
    var random = SeededGenerator(seed: options.seed, stream: .failoverStart)
    var length: Double = options.timeLimit.milliseconds
    if let project = target.project, !project.hasFinalCommand, project.isSuite || project.endsWithService {
      // No check follows such a test. If its length is unknown, only its beginning is certain to come.
      length = min(length, project.suiteTiming?.milliseconds(atLatency: options.latency.mean) ?? 0)
    }
    let start: Duration = .milliseconds(Int(length * (0.5 + 0.25 * random.unit())))
    return max(start, options.nemesisDelay ?? .zero)
  }
}
