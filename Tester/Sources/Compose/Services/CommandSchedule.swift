package import EddyTiming
import EddyWire

/// Draws which test commands run in a run, and when.
///
/// Commands come from a shuffled bag, so that each runs early. A command takes milliseconds of virtual time, so at random
/// instants it would almost never meet another one, or the beginning of a fault. Some therefore start just after the one before,
/// and some just before a fault. No draw depends on how long commands take.
package struct CommandSchedule {
  package typealias Command = TestTemplate.Command

  package struct Settings {
    /// The mean number of starts per second.
    package var rate: Double
    /// The largest number of drivers that run at a time, and of `anytime_` commands.
    package var concurrency: Int
    /// The mean time of a message, by which the time of a command is guessed.
    package var latency = Duration.zero
    /// The number of commands that are drawn, and the numbers of those that are left out.
    package var limit = Int.max
    package var skipped: Set<Int> = []

    package init(rate: Double, concurrency: Int) { (self.rate, self.concurrency) = (rate, concurrency) }
  }

  /// The time after which a driver no longer waits for its turn: those before it may never end.
  private static let patience = Duration.seconds(10)

  package let first: Command?
  /// The only driver of the run, which starts when drivers begin.
  package let singleton: Command?
  /// The `eventually_` and `finally_` commands, in the order in which they run.
  package let finals: [Command]
  /// Whether the template has any driver. Without one, the services generate the load.
  package let hasDrivers: Bool
  /// When ``take(at:nextFault:running:)`` is next due; nil if only the end of a command can change anything.
  package var nextDeadline: Instant? { drawnTime?.advanced(by: delay) }
  /// How long after its drawn time a command starts.
  package var delay = Duration.zero

  private var drawnTime: Instant?
  private let settings: Settings
  private let repeated: [Command]
  private var random: SeededGenerator
  private var bag: [Command] = []
  /// The number of repeated commands that have been chosen, including skipped commands.
  package private(set) var drawnCount = 0
  /// The time of the last start, if none were moved.
  private var evenTime = Instant.zero
  private var waiting: [(command: Command, since: Instant)] = []

  package init(_ template: TestTemplate, _ settings: Settings, seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    func all(_ kinds: CommandKind...) -> [Command] { template.commands.filter { kinds.contains($0.kind) } }
    let drivers = all(.parallelDriver) + all(.parallelDriver, .serialDriver)
    hasDrivers = !drivers.isEmpty || !all(.singletonDriver).isEmpty
    first = random.pick(all(.first))
    singleton = random.chance(0.25) || drivers.isEmpty ? random.pick(all(.singletonDriver)) : nil
    // Any of them may come first, because an earlier one may change what it sees.
    let opener: Command? = random.pick(
      [random.pick(all(.eventually)), random.pick(all(.finally))].compactMap(\.self))
    finals = [opener].compactMap(\.self) + all(.eventually, .finally).filter { $0 != opener }
    repeated = (singleton == nil ? drivers : []) + all(.anytime) + all(.anytime)
    (self.settings, self.random) = (settings, random)
  }

  /// Drivers begin.
  ///
  /// - Parameter nextFault: When a fault next begins or ends; nil if none does.
  package mutating func begin(at now: Instant, nextFault: Instant?) {
    evenTime = now
    drawTime(after: now, nextFault: nextFault)
  }

  /// Returns the commands that start now.
  ///
  /// - Parameter running: The kinds of the commands that run.
  package mutating func take(at now: Instant, nextFault: Instant?, running: [CommandKind]) -> [Command] {
    var running = running
    var started: [Command] = []
    waiting.removeAll { $0.since + Self.patience < now }
    while let due = drawnTime, due + delay <= now {
      if let command = drawCommand() {
        if command.kind == .anytime, mayStart(.anytime, beside: running) {
          started.append(command)
          running.append(.anytime)
        } else if command.kind != .anytime, waiting.count < settings.concurrency {
          waiting.append((command, now))
        }
      }
      drawTime(after: due, nextFault: nextFault)
    }
    while let next = waiting.first?.command, mayStart(next.kind, beside: running) {
      started.append(waiting.removeFirst().command)
      running.append(next.kind)
    }
    return started
  }

  private func mayStart(_ kind: CommandKind, beside running: [CommandKind]) -> Bool {
    if kind != .anytime, running.contains(.serialDriver) { return false }
    if kind == .serialDriver { return !running.contains(.parallelDriver) }
    return running.count { $0 == kind } < settings.concurrency
  }

  /// Nil for one that is left out.
  private mutating func drawCommand() -> Command? {
    if bag.isEmpty { bag = random.shuffle(repeated) }
    let command = bag.removeLast()
    defer { drawnCount += 1 }
    return settings.skipped.contains(drawnCount) ? nil : command
  }

  private mutating func drawTime(after last: Instant, nextFault: Instant?) {
    guard !repeated.isEmpty, drawnCount < settings.limit, settings.rate > 0 else {
      drawnTime = nil
      return
    }
    let mean = Duration.nanoseconds(Int(min(1e9 / settings.rate, 1e15)))
    evenTime += .nanoseconds(1 + Int((0.5 + random.unit()) * Double(mean.nanoseconds)))
    // Up to the time of 64 messages, and as often below 8 as above.
    let messages = Double(1 << random.below(7)) * random.unit()
    let offset = Duration.nanoseconds(Int(messages * Double(settings.latency.nanoseconds)))
    let (isAimed, follows) = (random.chance(0.6), random.chance(0.3))
    if isAimed, let nextFault, nextFault > last, nextFault < evenTime + mean, evenTime < nextFault + mean * 2
    {
      drawnTime = max(last, Instant(nanoseconds: nextFault.nanoseconds - offset.nanoseconds))
    } else {
      drawnTime = max(last, follows ? min(evenTime, last + offset) : evenTime)
    }
  }
}
