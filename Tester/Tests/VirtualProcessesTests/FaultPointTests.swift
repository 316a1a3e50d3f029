import EddyRun
import EddyTiming
import EddyVirtualKernel
import EddyVirtualProcesses
import TesterSupport
import Testing

extension ProgramTests {
  @Suite struct FaultPointTests {
    @Test(arguments: [true, false]) func aTrapHoldsAThreadBeforeOrAfterItsCall(isForStall: Bool) {
      let run = ProgramRun("/bin/sh", ["-c", "echo one; echo two; read line"])
      let end: Instant = Instant.zero + Duration.seconds(2)
      var calls: [String] = []
      run.host.observeCalls { call, _, _, _ in
        calls.append(call.text)
        return .stall(until: end)
      }
      run.host.setCallTraps([
        CallTrap(
          .rule(0), node: 0, period: Instant.zero..<end, .matching(CallSite(NamedCall(.send))),
          stopsBefore: isForStall)
      ])
      run.wait(.seconds(1))
      let printed: [String] = isForStall ? [] : ["one"]
      expectEqual(run.lines, printed)
      run.wait(.seconds(2))
      expectEqual(run.lines, ["one", "two"])
      expectEqual(calls, ["send"])
    }
  }
}
