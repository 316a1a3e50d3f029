import EddyServices
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@Suite(.threaded) struct CommandScheduleTests {
  private struct Start: Equatable {
    let time: Instant
    let kind: CommandKind
    let beside: [CommandKind]
  }

  private func schedule(
    _ kinds: [CommandKind], seed: UInt64, _ change: (inout CommandSchedule.Settings) -> Void = { _ in }
  ) -> CommandSchedule {
    var settings = CommandSchedule.Settings(rate: 2, concurrency: 3)
    settings.latency = .milliseconds(1)
    change(&settings)
    let commands = kinds.map { TestTemplate.Command($0, service: 0, path: "/\($0.rawValue)x") }
    return CommandSchedule(TestTemplate(name: "main", commands: commands), settings, seed: seed)
  }

  /// The starts of 100 seconds, in which each command takes up to `longest`.
  private func starts(_ schedule: CommandSchedule, longest: Duration, faults: [Instant] = []) -> [Start] {
    var (schedule, random) = (schedule, SeededGenerator(seed: 1))
    var running: [(kind: CommandKind, end: Instant)] = []
    var starts: [Start] = []
    schedule.begin(at: .zero, nextFault: faults.first)
    while let now = Instant.earliest(schedule.nextDeadline, running.map(\.end).min()),
      now < .zero + .seconds(100)
    {
      running.removeAll { $0.end <= now }
      let nextFault = faults.first { $0 > now }
      for command in schedule.take(at: now, nextFault: nextFault, running: running.map(\.kind)) {
        starts.append(Start(time: now, kind: command.kind, beside: running.map(\.kind)))
        running.append((command.kind, now + .nanoseconds(1 + random.below(longest.nanoseconds))))
      }
    }
    return starts
  }

  private let repeated: [CommandKind] = [.parallelDriver, .serialDriver, .anytime]

  @Test(arguments: [Duration.milliseconds(20), .seconds(4)])
  func commandsRunOnlyBesideThoseThatMay(longest: Duration) {
    var pairs: Set<[CommandKind]> = []
    for seed in UInt64(1)...30 {
      for start in starts(schedule(repeated, seed: seed), longest: longest) {
        pairs.formUnion(start.beside.map { [start.kind, $0] })
        expectLess(start.beside.count { $0 == start.kind }, 3)
      }
    }
    let withAnytime = repeated.flatMap { [[$0, .anytime], [.anytime, $0]] }
    expectEqual(pairs, Set(withAnytime + [[.parallelDriver, .parallelDriver]]))
  }

  @Test func theRateIsKeptAndEachCommandRunsEarly() {
    let runs = (UInt64(1)...20).map { starts(schedule(repeated, seed: $0), longest: .microseconds(1)) }
    expectContains((3_800...4_200), runs.joined().count)
    expectEach(runs) { Set($0.prefix(5).map(\.kind)) == Set(repeated) }
  }

  /// At random instants one fault in eight would have a start in the 64 ms before it.
  @Test func mostFaultsMeetACommand() {
    let faults = (1...30).map { Instant.zero + .seconds(3 * $0) }
    let times = starts(schedule(repeated, seed: 1), longest: .milliseconds(20), faults: faults).map(\.time)
    let met = faults.count { fault in times.contains { $0 <= fault && fault < $0 + .milliseconds(64) } }
    expectGreater(met, 20)
  }

  @Test func commandsThatAreLeftOutMoveNoOther() {
    let all = starts(schedule([.anytime], seed: 5), longest: .nanoseconds(1))
    let some = starts(
      schedule([.anytime], seed: 5) { ($0.limit, $0.skipped) = (5, [0, 3]) }, longest: .nanoseconds(1))
    expectEqual(some.map(\.time), [1, 2, 4].map { all[$0].time })
  }

  @Test func aSingletonIsTheOnlyDriverAndEachRunHasAllFinalCommands() {
    let schedules = (UInt64(1)...40).map { schedule(CommandKind.allCases, seed: $0) }
    expectEqual(
      Set(schedules.map { $0.finals.map(\.kind) }), [[.eventually, .finally], [.finally, .eventually]])
    expectEqual(Set(schedules.map(\.singleton?.kind)), [nil, .singletonDriver])
    for schedule in schedules where schedule.singleton != nil {
      expectEqual(Set(starts(schedule, longest: .seconds(1)).map(\.kind)), [.anytime])
    }
    expectEach((UInt64(1)...10)) { schedule([.singletonDriver], seed: $0).singleton != nil }
  }
}
