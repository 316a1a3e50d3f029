import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualProcesses
import TesterSupport
import Testing

extension ProgramTests {
  @Suite(.needsNamespaces, .needs("/usr/bin/python3")) struct StoppedTimeTests {
    @Test func aHeldServiceSeesNoTimePassUntilItCatchesUp() {
      let script = """
        import select, signal, time
        start = time.monotonic(), time.time()
        def say(word): print(word, round(time.monotonic() - start[0]), round(time.time() - start[1]))
        signal.signal(signal.SIGALRM, lambda *_: say("alarm"))
        signal.alarm(4)
        select.select([], [], [], 3)
        say("select")
        time.sleep(10)
        say("sleep")
        """
      let program = ServiceProgram(["/usr/bin/python3", "-uSc", script])
      let run = ServiceRun([ServiceDefinition(name: "a", program: program)])
      run.wait(.seconds(1))
      func lines(_ flow: TimeFlow, for seconds: Int) -> [String] {
        run.host.setTimeFlow(flow, of: 0)
        run.wait(.seconds(seconds))
        return run.lines[0]
      }
      expectEmpty(lines(.stopped, for: 30))
      expectEmpty(lines(.behind, for: 1))
      expectEqual(lines(.behind, for: 3), ["select 3 3", "alarm 4 4"])
      expectEqual(lines(.normal, for: 1).last, "sleep 35 35")
    }
  }
}
