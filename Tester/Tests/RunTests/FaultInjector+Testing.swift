import EddyHistory
import EddyTiming
import EddyWire

@testable import EddyRun

extension FaultInjector {
  /// An injector with its own table, whose operations begin at time 0.
  init(_ options: TestOptions, profile: FaultProfile = .replicas, seed: UInt64 = 1, disks: DiskProbe? = nil) {
    self.init(
      options, table: FaultTable(options), profile: profile, random: SeededGenerator(seed: seed),
      start: .zero,
      disks: disks)
  }

  var activeFaults: [Fault] { table.activeRows.map(\.record.fault) }

  /// Acts, and returns what a run would have to do.
  @discardableResult
  mutating func step(at now: Instant, leader: Int? = nil) -> [FaultDirective] {
    act(at: now, leader: leader)
    return table.takeDirectives()
  }
}
