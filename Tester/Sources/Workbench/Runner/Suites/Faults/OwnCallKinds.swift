import EddyCheckers
import EddyHistory
import EddyTraffic

/// Sorts the resets of the suite's own connections by the kind of their call.
///
/// A sweep tries one fault of each kind, its **probe**. The reaction to it selects the others. Each fault belongs to one probe, so
/// the selection is the same in any order of the seeds, and shards do not overlap.
struct OwnCallKinds: Sendable {
  /// The most probes: one for each command, and then one for each key, which may stand for another place in the code.
  private static let limits: (commands: Int, keys: Int) = (120, 60)
  /// The most faults that follow a probe.
  private static let followers: (ofRetry: Int, ofCarryingOn: Int) = (8, 60)

  /// Indices of faults: the probes, and the others that have one.
  private(set) var probes: [Int] = []
  private(set) var repetitions: Set<Int> = []
  /// Lost replies that fill a small sweep. Another place in the code may retry the command of a probe that has raised.
  private(set) var deferred: [Int] = []
  /// By probe: the other faults of its kind, and those that can show an unsafe retry.
  private var members: [Int: (all: [Int], ofRetry: [Int])] = [:]

  init() {}

  init(_ faults: [SuiteFault], calls: [SuiteCall], polls: OwnPolls) {
    let own: [(index: Int, keys: [String])] = faults.indices.compactMap { index in
      guard faults[index].peer != nil, let owner = faults[index].owner else { return nil }
      return (index, Self.keys(of: calls[owner]))
    }
    var owners: [String: Int] = [:]
    for (level, limit) in [Self.limits.commands, Self.limits.keys].enumerated() {
      for (index, keys) in own where faults[index].name.kind == .loseReply && probes.count < limit {
        guard owners[keys[level]] == nil else { continue }
        probes.append(index)
        for key in keys[level...] { owners[key] = index }
      }
    }
    var idle: [(probe: Int, index: Int)] = []
    for (index, keys) in own {
      guard let probe = owners[keys[1]] ?? owners[keys[0]], probe != index else { continue }
      let fault: SuiteFault = faults[index]
      repetitions.insert(index)
      // Clients handle FIN in one place, so one call of a kind is enough.
      guard fault.cut == .reset || fault.owner == faults[probe].owner else { continue }
      // A poll may have thousands of rounds, so those that find something come first.
      let isIdle: Bool = fault.isRepetition && fault.owner.map { polls.isIdleRound(calls[$0]) } == true
      if isIdle { idle.append((probe, index)) } else { members[probe, default: ([], [])].all.append(index) }
      guard !isIdle, !fault.isRequest, fault.write?.effect == .change else { continue }
      members[probe]?.ofRetry.append(index)
      if fault.cut == .reset, probes.count + deferred.count < Self.limits.keys { deferred.append(index) }
    }
    for (probe, index) in idle { members[probe, default: ([], [])].all.append(index) }
  }

  /// Follows the faults to their new indices.
  mutating func move(to index: (Int) -> Int) {
    (probes, deferred, repetitions) = (probes.map(index), deferred.map(index), Set(repetitions.map(index)))
    members = Dictionary(
      uniqueKeysWithValues: members.map { (index($0), ($1.all.map(index), $1.ofRetry.map(index))) })
  }

  /// The faults to try after a probe; empty for any other fault.
  func faults(after probe: Int, _ reaction: Reaction) -> [Int] {
    guard let kind = members[probe] else { return [] }
    switch reaction {
    case .raised: return []
    case .retried: return Array(kind.ofRetry.prefix(Self.followers.ofRetry))
    case .carriedOn: return Array(kind.all.prefix(Self.followers.ofCarryingOn))
    }
  }

  /// Its commands, and those with its key.
  private static func keys(of call: SuiteCall) -> [String] {
    [call.command, "\(call.command) \(call.resource.utf8.maskedHash)"]
  }
}
