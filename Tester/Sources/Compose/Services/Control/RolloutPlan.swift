import EddyTiming
import EddyWire

/// The order in which replicas change their versions. A service is upgraded after its dependencies, and rolled back before them.
package struct RolloutPlan {
  /// The replacement of one replica.
  package struct Step: Equatable {
    package let service: Int
    /// False for a rollback.
    package let isUpgrade: Bool
    /// The time from the end of the previous step.
    package var pause = Duration.zero
    /// Its number for `--without-faults`; nil if the test has asked for it.
    package var number: Int?
  }

  private let services: [ServiceDefinition]
  /// For each service with a previous version, the other such services that it depends on, directly or not.
  private let prerequisites: [[Int]]

  package init(_ services: [ServiceDefinition]) {
    self.services = services
    let declared: [Int] = services.indices.filter { services[$0].previous != nil }
    prerequisites = services.indices.map { (service: Int) -> [Int] in
      guard services[service].previous != nil else { return [] }
      let names: [String] = services.dependencies(of: services[service].name).map(\.name)
      return declared.filter { $0 != service && names.contains(services[$0].name) }
    }
  }

  /// The steps that upgrade or roll back these replicas, without pauses.
  package func steps(for replicas: [Int], isUpgrade: Bool) -> [Step] {
    // A service has more prerequisites than any of its prerequisites. The sort is stable.
    var order: [Int] = replicas.sorted { prerequisites[$0].count < prerequisites[$1].count }
    if !isUpgrade { order.reverse() }
    return order.map { Step(service: $0, isUpgrade: isUpgrade) }
  }

  /// Whether a step would run a new version on top of an old dependency among `replicas`.
  package func breaksOrder(_ step: Step, among replicas: [Int], upgraded: Set<Int>) -> Bool {
    if step.isUpgrade {
      return prerequisites[step.service].contains { replicas.contains($0) && !upgraded.contains($0) }
    }
    return replicas.contains { upgraded.contains($0) && prerequisites[$0].contains(step.service) }
  }

  /// The steps of a seed. A third of the seeds roll back: at the end, or halfway and then start over.
  package func draw(for replicas: [Int], seed: UInt64, timeLimit: Duration) -> [Step] {
    guard !replicas.isEmpty else { return [] }
    var random = SeededGenerator(seed: seed, stream: .rollout)
    let upgrades: [Step] = steps(for: random.shuffle(replicas), isUpgrade: true)
    var all: [Step] = upgrades
    if random.below(3) == 0 {
      let count: Int = 1 + random.below(upgrades.count)
      all = Array(upgrades.prefix(count))
      let done: [Int] = all.map(\.service)
      var upgraded = Set(done)
      for step in steps(for: done, isUpgrade: false) {
        guard services[step.service].previous?.allowsRollback == true,
          !breaksOrder(step, among: replicas, upgraded: upgraded)
        else { continue }
        upgraded.remove(step.service)
        all.append(step)
      }
      if count < upgrades.count { all += upgrades.filter { !upgraded.contains($0.service) } }
    }
    // The rest of the time is for stops and health checks.
    let slot: Duration = timeLimit / (all.count + 1)
    for index in all.indices {
      let percent: Int = 10 + random.below(60)
      all[index].pause = .nanoseconds(slot.nanoseconds / 100 * percent)
      all[index].number = index
    }
    return all
  }
}
