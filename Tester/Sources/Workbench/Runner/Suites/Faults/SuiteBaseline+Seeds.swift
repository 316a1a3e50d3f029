package import EddyCheckers
import EddyHistory
import EddyText
import EddyTraffic

// Chooses the seeds of a sweep and their order.

extension SuiteBaseline {
  private static let defaultLimit: Int = 60
  /// The default number of ``OtherEndings``, and the number of faults that a sweep tries before the first of them.
  private static let endingLimit: Int = 20
  private static let endingStart: Int = 10

  /// The indices of the faults that a sweep tries without `--seeds`, in their order.
  var selection: [Int] {
    let own: [Int] = ownKinds.probes + ownKinds.deferred
    // Further crashes of a database would only test the database.
    let skipsRepetitions: Bool = peers.areAllDependencies && faults.contains { $0.family == .own }
    let services: [Int] = Array(
      faults.indices.filter {
        faults[$0].family == .service && !(skipsRepetitions && faults[$0].isRepetition)
      }
      .prefix(Self.defaultLimit + faults.count(where: \.isPointless)))
    var links: Set<String> = []
    let endings: [Int] = Array(
      faults.indices.filter { (index: Int) -> Bool in
        let fault: SuiteFault = faults[index]
        guard fault.family == .ending, !fault.isUnlikely else { return false }
        // A client inside the suite may retry only after FIN. One write shows that.
        let canShowRetry: Bool = !fault.isRequest && fault.write?.effect == .change
        return fault.peer == nil || canShowRetry && links.insert(fault.link).inserted
      }.prefix(Self.endingLimit))
    // The faults of the services would test only the databases.
    if peers.areAllDependencies { return own + endings + services }
    let plain: [Int] = services.alternating(with: own)
    return plain.prefix(Self.endingStart)
      + endings.alternating(with: Array(plain.dropFirst(Self.endingStart)))
  }

  /// The seeds with which a sweep begins without `--seeds`.
  package var defaultSeeds: [Int] { (0..<defaultCount).filter { !faults[$0].isPointless }.map { $0 + 1 } }

  /// Whether a default seed waits for those that the sweep adds: it repeats a kind of call, or tests only a database.
  package func isLate(_ seed: Int) -> Bool {
    seed > 0
      && (ownKinds.deferred.contains(seed - 1) || peers.areAllDependencies && faults[seed - 1].peer == nil)
  }

  /// The seeds that a name selects; empty if its call is gone.
  ///
  /// If the suite now makes that call more or less often, its position means nothing, so all are selected, the nearest first.
  package func seeds(named name: SuiteFaultName) -> [Int] {
    let same: [(index: Int, name: SuiteFaultName)] = faults.indices.map { ($0, faults[$0].name) }
      .filter { $0.name.withoutPosition == name.withoutPosition }
    if let exact = same.first(where: { $0.name == name }) { return [exact.index + 1] }
    func distance(_ other: SuiteFaultName) -> Int {
      abs((other.position?.number ?? 1) - (name.position?.number ?? 1))
    }
    return same.sorted { distance($0.name) < distance($1.name) }.map { $0.index + 1 }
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
    let rollbacks: [Int] = firstSeeds(among: requested, where: \.isAtRollback)
    let early: [Int] = Array(
      suspectedSeeds(among: requested, at: suspects).alternating(with: rollbacks).prefix(Self.defaultLimit))
    return early.alternating(with: requested ?? defaultSeeds)
  }

  func suspectedSeeds(among requested: [Int]?, at places: Set<String>) -> [Int] {
    func isSuspect(_ fault: SuiteFault) -> Bool { fault.probe.map { places.contains($0.place) } == true }
    // Most retries are harmless.
    let all: [Int] = [true, false].flatMap { (isRequest: Bool) -> [Int] in
      firstSeeds(among: requested) { isSuspect($0) && $0.isRequest == isRequest }
    }
    return Array(all.prefix(Self.defaultLimit))
  }

  /// One for each place.
  private func firstSeeds(among requested: [Int]?, where isWanted: (SuiteFault) -> Bool) -> [Int] {
    var seen: Set<String?> = []
    return (requested ?? Array(1...faults.count)).filter {
      isWanted(faults[$0 - 1]) && seen.insert(faults[$0 - 1].probe?.place).inserted
    }
  }
}
