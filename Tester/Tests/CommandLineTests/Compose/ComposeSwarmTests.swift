import Foundation
import TesterSupport
import Testing

/// The faults of time, and what a swarm makes of a project and its flags.
@Suite(.threaded, .needsNamespaces) struct ComposeSwarmTests {
  private func makeProject(db: String = "sleep infinity", check: String = "true") throws -> ProjectFolder {
    try ProjectFolder(
      services: """
        db: {command: [bash, -c, '\(db)'], healthcheck: {test: 'true', interval: 1s}}
        client: {command: sleep infinity, labels: {com.antithesis.exclude_from_faults: all}}
        """, commands: ["parallel_driver_a": check])
  }

  @Test(arguments: ["--time-limit 1 --no-reruns"]) func driversRunAgainAfterALongPause(limits: String) throws
  {
    let project = try makeProject(check: "echo ran; [ $(date -u +%H) = 00 ]")
    let flags = "\(limits) --rate 2 --long-pause 3600"
    let paused = try project.simulate(flags)
    expectEqual(paused.code, 1, "\(paused.text)")
    expectContains(paused.text, "--long-pause 3600")
    let skipped = try project.simulate("\(flags) --without-faults 0")
    expectEqual(skipped.code, 0, "\(skipped.text)")
    let commandCount = try project.log().count
    _ = try project.simulate("\(limits) --rate 2")
    try expectLess(project.log().count, commandCount)
  }

  @Test func aDiskIsNeverFullInAQuietPeriod() throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity, volumes: ['data:/data']}",
      commands: [
        "singleton_driver_a": """
        set -e
        $ANTITHESIS_STOP_FAULTS 15
        for i in {1..28}; do echo x > /data/$i; sleep 0.5; done
        sleep 2
        while echo x > /data/$((i += 1)); do sleep 0.5; done
        """
      ])
    let (code, text) = try project.simulate("--disk-faults full --time-limit 60 --seed 1")
    expectEqual(code, 0, "\(text)")
  }

  @Test(arguments: [(1, false), (5, true)])
  func aSyncInAQuietPeriodDoesNotTestASlowDisk(time: Int, isTested: Bool) throws {
    let sync = "dd if=/dev/zero of=/data/x count=1 conv=fsync"
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity, volumes: ['data:/data']}",
      commands: ["singleton_driver_a": "$ANTITHESIS_STOP_FAULTS 3; sleep \(time); \(sync)"])
    let (code, text) = try project.simulate("--disk-faults slow --seed 1")
    expectEqual(code, isTested ? 0 : 2, "\(text)")
    expectNotEqual(text.contains("slow had no effect"), isTested, "\(text)")
  }

  @Test(arguments: [
    ("dbb:kill", "there is no service \"dbb\". Choose from db and client"), (":kill", "there is no service"),
    ("db:crash", "must be one of"), ("db", "must be one of"),
  ]) func aWrongExclusionIsRejected(value: String, words: String) throws {
    let (code, text) = try makeProject().simulate("--swarm --exclude-faults \(value)")
    expectEqual(code, 254, "\(text)")
    expectContains(text, words)
  }

  @Test func aRandomWipeRequiresADeclaration() throws {
    let (code, text) = try makeProject().simulate("--nemesis wipe")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "disposable_volumes")
  }

  @Test func clockJumpsCanSpareTheClients() throws {
    let project = try makeProject(
      db: "sleep 14; echo [db] $(date -u +%F.%H:%M); sleep infinity", check: "[ $(date -u +%H:%M) = 00:00 ]")
    let (code, text) = try project.simulate(
      "--time-limit 12 --clock-jump 100000000 --clock-jump-target servers")
    expectEqual(code, 0, "\(text)")
    let line = try require(try project.log("db").first)
    expectPrefix(line, "[db] 202")
    expectNotEqual(line, "[db] 2026-01-01.00:00")
  }

  /// Seed 3 chooses kills at system calls.
  @discardableResult func expectOptionalKillsAtCalls() throws -> ProjectFolder {
    let project = try makeProject()
    let (code, text) = try project.simulate("--swarm --time-limit 4 --seed 3 --verbose")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "--nemesis kill")
    expectContains(text, "--optional-faults at-calls")
    return project
  }

  @Test func aSwarmDoesNotRequireACallOfAnIdleService() throws { try expectOptionalKillsAtCalls() }

  /// Seed 2 chooses only stalls.
  @Test(arguments: [("--swarm --seed 2", 0), ("--nemesis stall", 2)])
  func onlyStallsThatTheUserHasRequestedMustTakeEffect(flags: String, expected: Int) throws {
    let project = try ProjectFolder(
      services: """
        db: {command: sleep infinity}
        client: {command: sleep infinity, labels: {com.antithesis.exclude_from_faults: all}}
        """, commands: ["singleton_driver_a": "sleep 5"])
    let (code, text) = try project.simulate("--verbose \(flags)")
    expectEqual(Int(code), expected, "\(text)")
    expectContains(text, "--nemesis stall")
  }

  /// The idle service makes no call, so the faults that seed 3 chooses cannot start at one.
  @Test(arguments: ["", "--faults 100000"]) func aSwarmNeverDiscardsAHang(limit: String) throws {
    let project = try ProjectFolder(
      services: """
        db: {command: sleep infinity}
        client: {command: sleep infinity, labels: {com.antithesis.exclude_from_faults: all}}
        """, commands: ["singleton_driver_a": "sleep infinity"])
    let (code, text) = try project.simulate("--swarm --nemesis kill,pause --seed 3 --verbose \(limit)")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "It may be hanging")
    expectContains(text, "--at-calls")
  }

  @Test func aProjectWithoutCommandsGetsNoFlagsForThem() throws {
    let project = try ProjectFolder(services: "client: {command: 'false'}")
    let (code, text) = try project.eddy("simulate --until client --swarm --seed 9 --time-limit 0.2 --shrink")
    expectEqual(code, 1, "\(text)")
    for flag in ["--rate", "--concurrency", "--operations"] { expectLacks(text, flag) }
  }

  @Test func locksAreNotVariedInProgramsWithoutThreads() throws {
    let (code, text) = try makeProject().simulate(
      "--switch-at-locks --optional-faults switch-at-locks --time-limit 2 --seeds 1 --verbose")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "switches at locks, thread order")
  }

  @Test(arguments: ["--switch-at-locks", "--nemesis reset", "--nemesis split"])
  func aRequestedFaultMustHaveAnEffect(flag: String) throws {
    let project = try ProjectFolder(services: "db: {command: sleep infinity}\nclient: {command: sleep 2}")
    let (code, text) = try project.eddy("simulate --until client --seed 1 --nemesis-interval 0.2 \(flag)")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "\(flag) had no effect")
  }

  @Test func aClockMustReallyJump() throws {
    let project = try ProjectFolder(services: "client: {command: sleep 0.01}")
    let (code, text) = try project.eddy("simulate --until client --seed 1 --clock-jump 500")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "--clock-jump had no effect")
    expectLacks(text, "No faults")
  }

  @Test func aSweepMustTestADeclaredLoss() throws {
    let project = try ProjectFolder(services: "a: {command: sleep 99}\nclient: {command: sleep 99}")
    try project.write(
      "compose.yaml", project.text(of: "compose.yaml") + "\nx-eddy: {may_lose: [{any: 1, of: [a]}]}\n")
    // Seed 4 cuts off a service that nobody calls.
    let (code, text) = try project.eddy(
      "simulate --run 'client: sleep 9' --swarm --seeds 1,4 --exclude-faults client:kill --jobs 1")
    expectEqual(code, 2, "\(text)")
  }

  @Test func aLossLastsWithoutTestCommands() throws {
    let project = try ProjectFolder(services: "a: {command: sleep 99}\nclient: {command: sleep 3}")
    let (code, text) = try project.eddy("simulate --until client --no-heal --fault 'kill a 1..'")
    expectEqual(code, 0, "\(text)")
    expectLacks(text, "no effect")
  }

  @Test func aPassingSweepNamesWhatNoSeedVaried() throws {
    let project = try makeProject()
    let sweep = try project.simulate("--swarm --time-limit 4 --seeds 1..2 --findings found --verbose")
    let summary = try project.eddy("summary found")
    for text in [sweep.text, summary.text] {
      expectContains(text, "Never varied: partition, power-loss, stop, pause, stall,")
    }
  }
}
