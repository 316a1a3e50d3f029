import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddyTiming
import EddyVirtualKernel
import EddyVirtualProcesses

/// One program in virtual time, without a network: what it prints and how it ends.
final class ProgramRun {
  private(set) var lines: [String] = []
  private(set) var failure: RunFailure.Cause?
  let host: TracedNodes
  private(set) var now = Instant.zero

  init(
    _ path: String, _ arguments: [String] = [], seed: UInt64 = 1, order: RunQueue.Order = .fair,
    environment: [String] = ["PATH=/usr/bin:/bin", "LANG=C.UTF-8"],
    disks: (DiskConditions, folder: String)? = nil, computation: Duration? = nil
  ) {
    host = TracedNodes(
      ProgramLaunch(path: path, environment: environment) { _ throws(ProgramLaunch.CannotStart) in arguments
      },
      names: ["n0"], seed: seed, order: order)
    if let (conditions, folder) = disks { host.giveDisks(conditions, folder: folder) }
    if let computation { host.limits.computation = computation }
    host.printed = { [unowned self] line, _ in lines.append(String(decoding: line, as: UTF8.self)) }
    host.observeFailures { [unowned self] cause, _, _ in failure = cause }
    host.carryOut(.start, on: 0, at: .zero)
  }

  /// Runs until the program ends, or until so much virtual time has passed.
  func run(until end: Duration = .seconds(3600)) {
    while failure == nil, let next = host.nextDeadline, next <= .zero + end {
      now = max(now, next)
      host.advance(to: now)
    }
  }

  /// Runs until the program ends, and ends everything.
  func runToEnd() {
    run()
    host.end()
  }

  /// Runs for so long, and is then at that time.
  func wait(_ time: Duration) {
    let end = now + time
    run(until: end - .zero)
    now = end
    host.advance(to: now)
  }

  func send(_ line: String) { host.deliver(Array(line.utf8), to: 0, at: now) }

  deinit { host.end() }
}
