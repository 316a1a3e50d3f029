import Foundation
import TesterSupport
import Testing

/// Faults that reach nothing, exits after disk errors, and the evidence in sweeps and stored runs.
@Suite(.threaded, .needsNamespaces) struct ComposeEvidenceTests {
  let client = "client: {command: sleep infinity, volumes: [data:/data]}"
  let durability = [
    "parallel_driver_add": "echo $$ >> /data/log; echo $$ >> /var/tmp/acknowledged",
    "eventually_check": "cmp /data/log /var/tmp/acknowledged",
  ]
  let powerLoss = "--time-limit 8 --fault 'power-loss client 7..7.5'"

  @Test func aVolumeThatASetupJobSharesLosesItsUnsyncedWrites() throws {
    let project = try ProjectFolder(
      services: """
        job: {command: chmod 700 /data, volumes: [data:/data]}
        client: {command: sleep infinity, volumes: [data:/data], depends_on: {job: {condition: service_completed_successfully}}}
        """, commands: durability)
    let (code, text) = try project.simulate("\(powerLoss) --no-reruns")
    expectEqual(code, 1, "\(text)")
  }

  @Test func whatAJobSyncsNextToARunningServiceIsNeverLost() throws {
    let project = try ProjectFolder(
      services: """
        job: {command: [sh, -c, 'sleep 1; echo kept >> /data/log; sync /data/log'], volumes: [data:/data]}
        db: {command: [sh, -c, 'echo a >> /data/log; sleep 5; echo b >> /data/log; sleep infinity'], volumes: [data:/data]}
        client: {command: sleep infinity, volumes: ['data:/data:ro'], depends_on: {job: {condition: service_completed_successfully}}}
        """, commands: ["parallel_driver_a": "true", "eventually_b": "grep kept /data/log"])
    let (code, text) = try project.simulate("--init-timeout 1 --fault 'power-loss db 8..9'")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "did not reach what it wrote to /data")
  }

  @Test(arguments: ["--seed 1"])
  func aSwarmThatCanHitNothingSaysSo(flags: String) throws {
    let project = try ProjectFolder(
      services:
        "client: {command: sleep infinity, labels: {com.antithesis.exclude_from_faults: 'kill,pause'}}",
      commands: ["anytime_a": "true"])
    let (code, text) = try project.simulate("--swarm --time-limit 5 \(flags)")
    expectEqual(code, flags == "--seed 1" ? 0 : 2, "\(text)")
    expectContains(text, "--swarm injected no fault: the services are exempt")
  }

  @Test(arguments: ["--seed 10"]) func aSeedWithoutFaultsIsNormalInASweep(
    flags: String
  ) throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}", commands: ["anytime_a": "true"])
    let (code, text) = try project.simulate("--swarm \(flags)")
    expectEqual(code, 0, "\(text)")
    expectEqual(text.contains(/warning.*--swarm injected no fault/), flags == "--seed 10", "\(text)")
  }

  @Test func noCheckerPassesThatHasNotRun() throws {
    let project = try ProjectFolder(
      services: client,
      commands: ["singleton_driver_a": "operation invoke generate null; operation ok generate 7"])
    let (code, text) = try project.simulate("--seeds 1..2 --verbose")
    expectEqual(code, 2, "\(text)")
    try expectEqual(project.simulate("--check none").code, 0)
    expectContains(text, "seed 2: 1 operation went unchecked")
    #expect(text.contains(/never seen +checker/), "\(text)")
  }

  @Test func diskFaultsThatMeetNoWriteLeaveTheRunUnknown() throws {
    let (code, text) = try ProjectFolder(services: client, commands: ["anytime_a": "true"]).simulate(
      "--disk-faults full")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "--disk-faults full had no effect")
  }
}
