import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

extension ProgramTests {
  /// A program does the same whether notifications stop it or ptrace does.
  @Suite struct NotificationTests {
    /// See turns.c.
    static let scenes = [
      "kill", "tgkill", "continue", "timer", "child", "crash", "killed", "stop", "filter", "attempts", "exec",
      "input", "statistics",
    ]

    /// Whether the kernel has notifications, and no container keeps them away.
    private static let isAvailable =
      ProcessInfo.processInfo.isOperatingSystemAtLeast(
        .init(majorVersion: 5, minorVersion: 19, patchVersion: 0))
      && (try? String(contentsOfFile: "/proc/self/status", encoding: .utf8))?.contains("Seccomp:\t0") == true

    private func start(_ arguments: [String], _ order: RunQueue.Order, after calls: Int) -> ProgramRun {
      let run = ProgramRun(ConformanceTests.path, arguments, seed: 3, order: order)
      run.host.callsBeforeNotifications = Int32(calls)
      return run
    }

    private func finished(_ arguments: [String], _ order: RunQueue.Order, after calls: Int) -> ProgramRun {
      let run = start(arguments, order, after: calls)
      run.runToEnd()
      return run
    }

    /// The last line of a scene is the number of its filters, of which the one that notifies is one.
    private func compare(_ traced: ProgramRun, _ notified: ProgramRun) throws {
      expectEqual(traced.failure, .ended)
      expectEqual(notified.failure, .ended)
      expectGreater(traced.lines.count, 500)
      expectEqual(traced.now, notified.now)
      let difference = zip(traced.lines, notified.lines).dropLast().enumerated().first { $1.0 != $1.1 }
      expectNil(difference)
      expectEqual(traced.lines.count, notified.lines.count)
      expectNone(notified.lines) { $0.contains("changed register") }
      guard Self.isAvailable, notified.host.reproducibility?.isCertain == true else { return }
      expectEqual(
        notified.lines.last.flatMap { Int($0) }, (try require(traced.lines.last.flatMap { Int($0) })) + 1)
    }

    @Test(arguments: scenes.prefix(1), [RunQueue.Order.fair, .random, .priorities])
    func threadsRunAndGetSignalsInTheSameOrder(_ scene: String, _ order: RunQueue.Order) throws {
      // At the first call, or while other threads are held by ptrace. Two scenes soon rule notifications out.
      let isLate = order == .priorities && !["input", "stop"].contains(scene)
      let runs = [0, isLate ? 8 : 1].map {
        finished(["turns", scene], order, after: $0)
      }
      try compare(runs[0], runs[1])
    }

    @Test(arguments: ["full", "listener"]) func aProgramThatCanHaveNoListenerStaysWithPtrace(_ scene: String)
    {
      let runs = [0, 8].map { finished(["turns", scene], .random, after: $0) }
      expectEqual(runs[0].lines, runs[1].lines)
      expectGreater(runs[1].lines.count, 500)
      #expect(
        !Self.isAvailable || !runs[1].lines.contains { $0.hasPrefix("-1 filter -") }, "\(runs[1].lines)")
    }

    @Test func aProgramIsPausedKilledAndStartedAgainInTheSameWay() throws {
      let runs = [0, 1].map { (calls: Int) -> ProgramRun in
        let run = start(["turns", "timer"], .random, after: calls)
        for (time, order) in [(5, NodeOrder.pause), (9, .resume), (15, .kill), (15, .start)] {
          run.run(until: .milliseconds(time))
          run.host.carryOut(order, on: 0, at: run.now)
        }
        run.runToEnd()
        return run
      }
      try compare(runs[0], runs[1])
    }

    @Test(
      arguments: (ConformanceTests.probes + ConformanceTests.socketProbes + ["batches", "local"]).prefix(3))
    func eachCallReturnsTheSame(_ probe: String) {
      let runs = [0, 1].map { finished([probe], .fair, after: $0) }
      expectEqual(runs[0].lines, runs[1].lines)
      expectEqual(runs[0].now, runs[1].now)
      expectEqual(runs[1].failure, .ended)
    }
  }
}
