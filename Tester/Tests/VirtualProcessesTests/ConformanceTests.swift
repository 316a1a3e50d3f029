import EddyEventLoop
import EddyProcess
import EddyRun
import EddySimulatedRuns
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

extension ProgramTests {
  /// Each system call that the model decides returns what the real kernel returns.
  ///
  /// `SystemCallProbe` makes the calls in every way and prints the results.
  @Suite(.needsNamespaces) struct ConformanceTests {
    static let probes = ["clocks", "waiting", "threads", "timers", "signals", "children", "machine", "files"]
    /// Those of the internet's sockets. With the real kernel they are in a network of their own.
    static let socketProbes = [
      "servers", "clients", "streams", "readiness", "closing", "options", "datagrams", "hosts",
    ]

    static let path = builtProgram("SystemCallProbe")

    /// What the probe prints with the real kernel.
    private func native(_ arguments: [String]) throws -> [String] {
      let pipe = try EddyEventLoop.Pipe()
      let input = try Descriptor.null()
      let errors = try Descriptor(duplicating: 2)
      let child = try ChildProcess(
        Self.path, ["real"] + arguments, standardInput: input, standardOutput: pipe.writeEnd,
        standardError: errors)
      expectEqual(child.wait(), .code(0))
      // It prints less than the pipe holds.
      var bytes = [UInt8](repeating: 0, count: 1 << 16)
      let count =
        try bytes.withUnsafeMutableBytes { (buffer) throws(Errno) in try pipe.readEnd.read(into: buffer) }
        ?? 0
      return String(decoding: bytes[..<count], as: UTF8.self).split(separator: "\n").map(String.init)
    }

    @Test(arguments: probes) func aCallReturnsWhatTheRealKernelReturns(_ probe: String) throws {
      try compare([probe], .fair)
    }

    @Test(arguments: socketProbes.filter { $0 != "streams" }) func aSocketDoesWhatTheRealKernelsDoes(
      _ probe: String
    ) throws {
      try compare([probe], natively: ["alone", probe], .fair)
    }

    @Test func datagramsInBatchesAndGroupsAreThoseOfTheRealKernel() throws {
      try compare(["batches"], natively: ["alone", "batches"], .fair)
    }

    @Test(arguments: [RunQueue.Order.fair, .random, .priorities])
    func aCallThatWaitsForAnotherThreadDoesSoInVirtualTime(_ order: RunQueue.Order) throws {
      try compare(["local"], order)
    }

    @Test(arguments: [RunQueue.Order.fair, .random])
    func aProcessStopsAndContinuesAsOnLinux(_ order: RunQueue.Order) throws {
      try compare(["jobs"], order)
    }

    /// The number of random programs that are compared. A long campaign has some hundred: one takes 0.2 s.
    static let campaignLength = ProcessInfo.processInfo.environment["EDDY_CAMPAIGN"].flatMap(Int.init) ?? 10

    /// Programs made from a seed, with threads that spin, sleep, lock, signal and start processes, print the same.
    @Test(arguments: 1...3) func aRandomProgramPrintsWhatItPrintsInRealTime(
      _ seed: Int
    ) throws {
      try compare(["campaign", "\(seed)"], [.fair, .random, .priorities][seed % 3])
    }

    private func compare(
      _ arguments: [String], natively nativeArguments: [String]? = nil, _ order: RunQueue.Order
    ) throws {
      let run = ProgramRun(Self.path, arguments, order: order)
      run.runToEnd()
      let expected = try native(nativeArguments ?? arguments)
      expectEqual(run.failure, .ended)
      expectGreater(expected.count, 5)
      for (index, line) in expected.enumerated() {
        expectEqual(run.lines.dropFirst(index).first, line, "line \(index + 1)")
      }
      expectEqual(run.lines.count, expected.count)
      expectEqual(
        run.host.reproducibility?.isCertain, true, "\(String(describing: run.host.reproducibility))")
    }

    /// Whether the processor lets the answers of cpuid be replaced.
    private static let processorHidesFeatures =
      (try? String(contentsOfFile: "/proc/cpuinfo", encoding: .utf8))?.contains(" cpuid_fault") == true

    /// As std::random_device draws them.
    @Test(.enabled(if: processorHidesFeatures, "the CPU cannot trap cpuid"))
    func numbersOfTheProcessorFollowFromTheSeed() throws {
      func numbers(_ seed: UInt64) -> [String] {
        let run = ProgramRun(Self.path, ["numbers"], seed: seed)
        run.runToEnd()
        return run.lines
      }
      expectEqual(numbers(1), numbers(1))
      expectNotEqual(numbers(1), numbers(2))
      try expectNotEqual(native(["numbers"]), numbers(1))
    }

    @Test(arguments: (probes + socketProbes).prefix(3), [RunQueue.Order.random, .priorities])
    func aProgramPrintsTheSameFromTheSameSeed(_ probe: String, _ order: RunQueue.Order) {
      let runs = (0..<2).map { _ in
        let run = ProgramRun(Self.path, [probe], seed: 7, order: order)
        run.runToEnd()
        return run
      }
      expectEqual(runs[0].lines, runs[1].lines)
      expectEqual(runs[0].now, runs[1].now)
    }
  }
}
