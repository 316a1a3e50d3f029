import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

/// stat(2) gives the same results and takes the same virtual time, whether or not it stops.
extension ProgramTests {
  @Suite(.needsNamespaces) struct StatusCacheTests {
    private func lines(of script: String) -> [String] {
      let run = ProgramRun("/usr/bin/python3", ["-uSc", "import os, time\n" + script])
      run.runToEnd()
      return run.lines
    }

    @Test func mostCallsDoNotStop() throws {
      let name = UUID().uuidString
      let script =
        "import os, time\nfor _ in range(10000): os.stat('/etc'), os.path.exists('/missing')\nprint('done')\ntime.sleep(9)"
      let run = ProgramRun("/usr/bin/python3", ["-uSc", script, name])
      run.wait(.seconds(1))
      func text(_ path: String) -> String {
        String(
          decoding: (try? FileHandle(forReadingAtPath: "/proc/" + path)?.readToEnd()) ?? Data(), as: UTF8.self
        )
      }
      let process = try require(
        FileManager.default.contentsOfDirectory(atPath: "/proc").first {
          text("\($0)/cmdline").contains(name)
        })
      let line = try require(
        text("\(process)/status").split(separator: "\n").first { $0.hasPrefix("voluntary_ctxt_switches") })
      let stops = try require(Int(line.filter(\.isNumber)))
      expectEqual(run.lines, ["done"])
      expectLess(stops, 4_000)
    }

    /// The program `stat` uses statx(2), which has no cache. The rename changes nothing in the real file.
    @Test func aChangeReplacesTheCachedResult() {
      let script = """
        file = os.open('a', os.O_CREAT | os.O_WRONLY)
        for change in lambda: os.pwrite(file, b'x', 0), lambda: os.rename('a', 'a'), lambda: os.utime('a', (5, 6)):
            for _ in range(30): os.stat('a')
            time.sleep(2)
            change()
            for s in os.stat('a'), os.stat('a'): print(s.st_dev, s.st_ino, s.st_size, s[8], s[9])
            os.system('stat -c "%d %i %s %Y %Z" a')
        """
      let lines = lines(of: script)
      expectEqual(lines.count, 9, "\(lines)")
      expectEach(lines.indices, "\(lines)") { lines[$0] == lines[$0 / 3 * 3] }
    }

    /// 2 µs each, less the allowance of 200 ms.
    @Test func aLoopTakesVirtualTime() {
      let script = """
        start = time.time()
        for _ in range(150000): os.fstat(0)
        print(round(time.time() - start, 1))
        """
      expectEqual(lines(of: script), ["0.1"])
    }

    @Test func theCacheAddsLittleToTheMappedMemory() {
      let script = """
        ranges = [line.split()[0].split('-') for line in open('/proc/self/maps') if 'eddy-clocks' in line]
        print(sum(int(end, 16) - int(start, 16) for start, end in ranges) // 1024)
        """
      expectEqual(lines(of: script), ["520"])
    }

    @Test func injectedCallsLeaveSIGTRAPAsItIs() {
      expectEqual(
        lines(of: #"os.system("trap '' TRAP; sh -c 'test -e /; kill -TRAP $$; echo ignored'")"#),
        [
          "ignored"
        ])
    }
  }
}
