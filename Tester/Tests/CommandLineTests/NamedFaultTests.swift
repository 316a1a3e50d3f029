import Foundation
import TesterSupport
import Testing

/// A fault that the user names takes effect, or the run is not valid.
@Suite(.threaded) struct NamedFaultTests {
  private func simulate(_ flags: String) throws -> (code: Int32, text: String) {
    try ProjectFolder(services: "").shell("rm compose.yaml; eddy simulate \(flags)")
  }

  @Test(arguments: [
    "-w echo --nemesis loss", "-w echo --nemesis duplicate", "-w echo --fault 'loss 50% 0..1'",
    "-w broadcast --node-count 1 --nemesis partition", "-w broadcast --nemesis kill --nemesis-target leader",
    "-w broadcast --disk-faults tear",
  ])
  func `a fault without an effect is unknown`(flags: String) throws {
    let result = try simulate("\(flags) --time-limit 2")
    expectEqual(result.code, 2, "\(result.text)")
    expectContains(result.text, "no effect")
  }

  @Test(arguments: [
    "--nemesis partition", "--nemesis loss", "--nemesis duplicate", "--fault 'loss 1% 0..3'",
  ])
  func `no seed misses by luck`(flags: String) throws {
    let result = try simulate("-w g-set --node-count 2 --rate 5 --time-limit 3 --seeds 1..40 \(flags)")
    expectContains(result.text, "40 seeds, 0 failing\n")
    expectLacks(result.text, "no effect")
  }

  @Test(.needsPtrace) func `nor a loss beside crashes of all nodes`() throws {
    let node = Files.example("Nodes/Python/threads.py")
    let result = try simulate(
      "-w broadcast --bin \(node) --node-count 5 --rate 10 --time-limit 5 --latency 100 --seed 1 "
        + "--nemesis partition,pause,kill,loss,duplicate -- '{dir}'")
    expectLacks(result.text, "affected no messages")
    expectContains(result.text, "digest:")
  }

  @Test(arguments: ["fail", "full"]) func `nor does a disk error`(fault: String) throws {
    let result = try simulate("-w g-set --node-count 2 --seeds 1..25 --disk-faults \(fault)")
    expectContains(result.text, "25 seeds, 0 failing")
    expectLacks(result.text, "no effect")
  }

  @Test(arguments: ["--partitions one", "--nemesis-target leader", "--processing-delay 5", "--nodes 5"])
  func `a flag that cannot apply is a usage error`(flags: String) throws {
    let result = try simulate("-w broadcast \(flags)")
    expectEqual(result.code, 254, "\(result.text)")
  }

  @Test(.needsPtrace) func `a replay compares the bodies of messages`() throws {
    let project = try ProjectFolder(services: "")
    try project.write(
      "node",
      "#!/bin/sh\n\(DaemonProcess.path) | sed -u \"s/\\\"type/\\\"a\\\":$(cat \(project.url.path)/n),&/\"\n")
    let run =
      "rm compose.yaml; echo 1 >n; eddy simulate -w broadcast --bin ./node --node-count 1 --time-limit 1"
    try expectContains(project.shell("\(run) >log; eddy replay").text, "The replay matches")
    try expectContains(project.shell("echo 2 >n; eddy replay").text, "does NOT match")
  }
}
