import EddyProcess
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension MistakenHandlerTests {
  @Suite(.long) struct Long {
    private let suite = MistakenHandlerTests()

    @Test(.needs("/usr/bin/taskset")) func aStepThatWaitsForTheCPUIsNoHang() throws {
      let cpu = try field("Cpus_allowed_list", of: "/proc/self/status").prefix(while: \.isNumber)
      let flags = "simulate --node-count 1 --time-limit 8 --seed 1 --step-timeout 1".components(
        separatedBy: " ")
      let (code, text) = try output(
        of: "/usr/bin/taskset",
        ["-c", String(cpu), program] + flags + ["--store", suite.store.path, "--", "crowded"])
      expectEqual(code, 0, "\(text)")
    }

    @Test func aSweepGoesOnAfterAStepThatDoesNotEnd() throws {
      let (code, text) = try suite.simulate("--seeds 1..2 --jobs 1 --step-timeout 1 -- loop")
      expectEqual(code, 255)
      expectContains(text, "2 seeds, 2 failing")
      expectContains(text, "seed 2: ended early (crashed)")
    }

    @Test func aStepThatDoesNotEndIsNamedAndFailsTheRun() throws {
      let (code, text) = try suite.simulate("--seed 7 --step-timeout 5 -- block")
      expectEqual(code, 255)
      #expect(
        text.contains(/Seed 7: the code of n0 has not returned for 3 s .* in the phase "running"/), "\(text)")
      #expect(
        text.contains(/node n0 crashed: its code did not return within --step-timeout, at \d/), "\(text)")
      expectFile(suite.store.appending(path: "latest/index.html").path)
    }

    @Test func aReplyFromAnotherThreadIsNamedInVirtualTime() throws {
      let (code, text) = try suite.simulate("--seed 1 -- thread")
      expectEqual(code, 255)
      #expect(text.contains(/node n0 crashed: .*a node was used from another thread.*node\.task/), "\(text)")
    }

    @Test func aTaskThatWouldUseTheNodeAfterTheRunIsTheLikelyCauseOfAFailure() throws {
      let (code, text) = try suite.simulate("--seed 1 --availability total -- later")
      expectEqual(code, 1)
      expectContains(text, "Likely cause: n0 has started a task on another thread")
    }
  }
}
