package import EddyCheckers
import EddyHistory
import EddyText

// Chooses the seeds of a sweep and their order. A seed's number never depends on that.

extension SuiteBaseline {
  private static let defaultLimit: Int = 60
  /// The default number of ``OtherEndings``, and the number of faults that a sweep tries before the first of them.
  private static let endingLimit: Int = 20
  private static let endingStart: Int = 10

  /// The seeds to try without `--seeds`.
  package var defaultSeeds: [Int] {
    var (others, own, endings): Lists = lists(of: faults.indices.map { $0 + 1 })
    // Further crashes of a database would only test the database.
    if !own.isEmpty, peers.areAllDependencies { others.removeAll { faults[$0 - 1].isRepetition } }
    endings.removeAll { faults[$0 - 1].isUnlikely }
    return Array(others.prefix(Self.defaultLimit) + own.prefix(Self.defaultLimit))
      + endings.prefix(Self.endingLimit)
  }

  private typealias Lists = (others: [Int], own: [Int], endings: [Int])

  private func lists(of seeds: [Int]) -> Lists {
    func isEnding(_ seed: Int) -> Bool { ![nil, .reset].contains(faults[seed - 1].cut) }
    let plain: [Int] = seeds.filter { !isEnding($0) }
    return (
      plain.filter { faults[$0 - 1].peer == nil }, plain.filter { faults[$0 - 1].peer != nil },
      seeds.filter(isEnding)
    )
  }

  /// The seeds that a name selects; empty if its call is gone.
  ///
  /// If the suite now makes that call more or less often, its position means nothing, so all are selected, the nearest first.
  package func seeds(named name: SuiteFaultName) -> [Int] {
    let same: [Int] = faults.indices.filter { faults[$0].name.withoutPosition == name.withoutPosition }
    if let exact = same.first(where: { faults[$0].position == name.position }) { return [exact + 1] }
    func distance(_ index: Int) -> Int {
      abs((faults[index].position?.number ?? 1) - (name.position?.number ?? 1))
    }
    return same.sorted { distance($0) < distance($1) }.map { $0 + 1 }
  }

  /// The seeds whose fault a finding of 0.4.0 describes. That version stored no names.
  package func seeds(describedBy story: String) -> [Int] {
    faults.indices.filter { story.contains("Fault:   \(faults[$0].clause)\n") }.map { $0 + 1 }
  }

  /// The seeds in the order in which to try them.
  ///
  /// Scouting cannot see crash bugs, and also suspects correct calls, so its suspects alternate with the other seeds.
  ///
  /// - Parameters:
  ///   - requested: Nil for the default seeds, to which the suspects are added.
  ///   - suspects: The places that scouting suspects.
  func order(_ requested: [Int]?, suspects: Set<String>) -> [Int] {
    func first(where isWanted: (SuiteFault) -> Bool) -> [Int] {
      var seen: Set<String?> = []
      return (requested ?? Array(1...faults.count)).filter {
        isWanted(faults[$0 - 1]) && seen.insert(faults[$0 - 1].probe?.place).inserted
      }
    }
    func isSuspect(_ fault: SuiteFault) -> Bool { fault.probe.map { suspects.contains($0.place) } == true }
    // Most retries are harmless.
    let suspected: [Int] = first { isSuspect($0) && $0.isRequest } + first { isSuspect($0) && !$0.isRequest }
    let early: [Int] = Array(
      suspected.alternating(with: first(where: \.isAtRollback)).prefix(Self.defaultLimit))
    let (others, own, endings): Lists = lists(of: requested ?? defaultSeeds)
    let plain: [Int] = early.alternating(with: others.alternating(with: own))
    return plain.prefix(Self.endingStart)
      + endings.alternating(with: Array(plain.dropFirst(Self.endingStart)))
  }
}

extension [Int] {
  /// Takes turns between two lists, and leaves out repetitions.
  fileprivate func alternating(with other: [Int]) -> [Int] {
    let pairs: [Int] = zip(self, other).flatMap { [$0, $1] }
    return (pairs + self + other).uniqued()
  }
}
