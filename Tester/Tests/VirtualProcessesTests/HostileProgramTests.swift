import EddyHistory
import EddyNetwork
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

extension ProgramTests {
  /// Programs that no node should be: each run ends, and says why.
  @Suite struct HostileProgramTests {
    private static let interpreter = "/usr/bin/python3"

    func shell(_ script: String, until end: Swift.Duration = .seconds(30)) -> ProgramRun {
      finished(ProgramRun("/bin/sh", ["-c", script]), until: end)
    }

    func python(_ script: String, until end: Swift.Duration = .seconds(30)) -> ProgramRun {
      finished(ProgramRun(Self.interpreter, ["-c", script]), until: end)
    }

    private func finished(_ run: ProgramRun, until end: Swift.Duration) -> ProgramRun {
      run.run(until: end)
      run.host.end()
      return run
    }

    // MARK: Ends

    @Test func aProgramThatEndsIsReportedWithItsStatus() {
      expectEqual(shell("exit 0").failure, .ended)
      expectEqual(shell("sleep 1; exit 3").failure, .crashed(status: "exit status 3"))
      expectEqual(shell("kill -SEGV $$").failure, .crashed(status: "killed by signal 11 (SIGSEGV)"))
      let reason = "which was not sent by this run; the kernel sends it when memory runs out"
      expectEqual(shell("kill -KILL $$").failure, .crashed(status: "killed by signal 9 (SIGKILL), \(reason)"))
    }

    @Test func aProgramThatCannotBeExecutedIsNamed() {
      for (path, error) in [("/no/such/program", "ENOENT"), ("/tmp", "EACCES"), ("/dev/null", "EACCES")] {
        let run = finished(ProgramRun(path), until: .zero)
        guard case .notStarted(let reason) = run.failure else {
          Issue.record("\(path): \(String(describing: run.failure))")
          continue
        }
        expectContains(reason, error)
        expectContains(reason, path)
      }
    }

    @Test func aProgramThatClosesItsOutputAndRunsOnIsReported() {
      expectEqual(shell("exec >&-; sleep 100").failure, .closed(stream: "standard output"))
    }

    // MARK: Programs without end

    @Test(.needsNamespaces, .needs("/usr/bin/python3"))
    func timePassesForAProgramThatWaitsInTheKernel() throws {
      // preadv2 is not modelled, and nobody writes.
      let run = python("import os; os.preadv(os.pipe()[0], [bytearray(1)], -1)", until: .seconds(5))
      expectEqual(run.failure, nil)
      let probes = run.host.reproducibility?.reasons.map(\.count) ?? []
      try requireEqual(probes.count, 1)
      expectWithin(probes[0], 1...40)
    }

    @Test(.needs("/usr/bin/python3"))
    func aProgramThatTakesMemoryWithoutEndIsReported() {
      let run = ProgramRun(
        Self.interpreter, ["-c", "kept = []\nwhile True: kept.append(bytes(range(256)) * 4096)"])
      run.host.limits.nodeMemory = 256 << 20
      guard case .memory(let bytes, 256 << 20) = finished(run, until: .seconds(30)).failure else {
        Issue.record("\(String(describing: run.failure))")
        return
      }
      expectGreater(bytes, 256 << 20)
    }

    /// It fills the pipe as fast as it is read, and makes no call that stops.
    @Test func timePassesForAProgramThatLogsWithoutEnd() {
      let run = ProgramRun("/bin/sh", ["-c", "echo first >&2; yes $(printf %01000d 0) >&2"])
      run.host.limits.logsInMemory = 1 << 20
      expectEqual(finished(run, until: .seconds(1)).failure, nil)
      expectEqual(run.host.log.first?.text, "first")
      expectAny(
        run.host.log
      ) { $0.text.hasPrefix("… ") }
      expectAtMost(run.host.log.reduce(0) { $0 + $1.text.utf8.count }, 1 << 20)
    }

    /// The run fails at the limit, when it takes the lines.
    @Test func aProgramThatPrintsWithoutEndIsStopped() {
      let run = ProgramRun("/bin/sh", ["-c", "exec yes"])
      run.host.limits.messagesPerInstant = 1000
      expectEqual(finished(run, until: .seconds(30)).lines, Array(repeating: "y", count: 1001))
    }

    // MARK: Threads

    @Test(.needsNamespaces, .needs("/usr/bin/python3")) func aProgramRunsOnWhenItsFirstThreadEnds() {
      let run = python(
        """
        import ctypes, os, threading, time
        def other():
          time.sleep(1)
          reader, writer = os.pipe()
          os.write(writer, b"x")
          print(os.read(reader, 1), time.monotonic() > 1, flush=True)
        threading.Thread(target=other).start()
        ctypes.CDLL(None).syscall(60, 5)
        """)
      expectEqual(run.lines, ["b'x' True"])
      expectEqual(run.host.reproducibility?.isCertain, true)
    }

    @Test(.needs("/usr/bin/python3"))
    func aCrashAfterTheEndOfTheFirstThreadIsReported() {
      let run = python(
        """
        import ctypes, threading, time
        def other():
          time.sleep(1)
          ctypes.string_at(0)
        threading.Thread(target=other).start()
        ctypes.CDLL(None).syscall(60, 5)
        """)
      expectEqual(run.failure, .crashed(status: "killed by signal 11 (SIGSEGV)"))
    }

    @Test(.needsNamespaces, .needs("/usr/bin/python3")) func anyThreadMayExecuteAProgram() {
      let run = python(
        """
        import os, threading, time
        threading.Thread(target=lambda: time.sleep(5)).start()
        threading.Thread(target=lambda: os.execv("/bin/sh", ["sh", "-c", "sleep 7; echo $$"])).start()
        time.sleep(10)
        """)
      expectEqual(run.lines, ["2"])
      expectEqual(run.failure, .ended)
      expectAtLeast(run.now, .zero + .seconds(7))
      expectLess(run.now, .zero + .seconds(8))
      expectEqual(run.host.reproducibility?.isCertain, true)
    }
  }
}
