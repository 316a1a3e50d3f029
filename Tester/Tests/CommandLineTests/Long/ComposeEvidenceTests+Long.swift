import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ComposeEvidenceTests {
  @Suite(.long) struct Long {
    private let suite = ComposeEvidenceTests()

    @Test(arguments: [("1..2", 2), ("15..16", 0)])
    func aPowerLossBeforeTheFirstWriteHasNoEffect(time: String, expected: Int32) throws {
      let project = try ProjectFolder(
        services: """
          db: {command: [sh, -c, 'sleep 12; echo a >> /data/log; sleep infinity'], volumes: [data:/data]}
          client: {command: sleep infinity}
          """, commands: ["anytime_a": "true"])
      let (code, text) = try project.simulate("--init-timeout 1 --fault 'power-loss db \(time)'")
      expectEqual(code, expected, "\(text)")
      expectEqual(text.contains("it affected no files"), expected == 2, "\(text)")
      expectEqual(text.contains("before the first write of db"), expected == 2, "\(text)")
      expectLacks(text, "Keep the data in")
    }

    @Test(arguments: ["--seeds 1..1", "--seeds 1..4 --part 1/2"])
    func aSwarmThatCanHitNothingSaysSo(flags: String) throws {
      try suite.aSwarmThatCanHitNothingSaysSo(flags: flags)
    }

    @Test(arguments: ["--seeds 10..11"]) func aSeedWithoutFaultsIsNormalInASweep(
      flags: String
    ) throws {
      try suite.aSeedWithoutFaultsIsNormalInASweep(flags: flags)
    }

    @Test func aSweepWhosePowerLossReachesNoFileIsUnknownEverywhere() throws {
      let project = try ProjectFolder(
        services: "\(suite.client)\nother: {command: sleep infinity, volumes: [data:/data]}",
        commands: suite.durability)
      let warning = "warning (3 seeds): the power loss of client did not reach what it wrote to /data"
      let sweep = try project.simulate(
        "\(suite.powerLoss) --seeds 1..3 --findings found.jsonl --junit sweep.xml")
      expectEqual(sweep.code, 2, "\(sweep.text)")
      expectEqual(sweep.text.ranges(of: warning).count, 1, "\(sweep.text)")
      #expect(sweep.text.contains(/\nUnknown: .*did not reach what it wrote/), "\(sweep.text)")
      let summary = try project.eddy("summary found.jsonl --junit summary.xml --sarif summary.sarif")
      expectEqual(summary.code, 2, "\(summary.text)")
      expectContains(summary.text, warning)
      for text in try ["sweep.xml", "summary.xml"].map(project.text) {
        expectContains(text, warning)
        #expect(text.contains(/<error message="[^"]*did not reach what it wrote/), "\(text)")
      }
      try expectContains(project.text(of: "summary.sarif"), warning)
      try expectContains(project.shell("cat store/sweeps/*.html").text, warning)
      try expectContains(project.text(of: "store/latest/index.html"), "did not reach what it wrote")
      let stored = try project.eddy("check store/latest")
      expectEqual(stored.code, 2, "\(stored.text)")
      expectContains(stored.text, "did not reach what it wrote")
    }

    @Test func seedsMakeUpForEachOthersKilledCommands() throws {
      let project = try ProjectFolder(
        services: suite.client + "\na: {command: sleep infinity}\nb: {command: sleep infinity}",
        commands: ["parallel_driver_a": "sleep 0.5", "finally_b": "true"])
      let (code, text) = try project.simulate("--nemesis kill --faults 1 --time-limit 6 --seeds 1..5")
      expectEqual(code, 0, "\(text)")
      #expect(
        text.contains(/warning \(\d seeds?, first in seed \d\): finally_b in client did not run/), "\(text)")
    }

    @Test func aHangInOneSeedIsNotOutweighedByOthers() throws {
      let project = try ProjectFolder(
        services: suite.client,
        commands: ["singleton_driver_a": "[ $((SRANDOM % 3)) = 0 ] && sleep infinity; sleep 20"])
      let (code, text) = try project.simulate("--swarm --nemesis pause --time-limit 20 --seeds 1..8")
      expectEqual(code, 2, "\(text)")
      #expect(text.contains(/0 failing, [1-7] unknown/), "\(text)")
      expectContains(text, "It may be hanging")
    }

    @Test func aHealthCheckDoesNotExcuseAJobThatHangsInSomeSeeds() throws {
      let project = try ProjectFolder(
        services:
          "job: {command: bash /p/job, volumes: ['./p:/p:ro'], healthcheck: {test: 'true', interval: 2s}}")
      try project.write("p/job", "sleep 5; [ $((SRANDOM % 4)) != 0 ] || sleep infinity")
      for part in 1...2 {
        _ = try project.eddy("simulate --seeds 1..12 --part \(part)/2 --findings \(part).jsonl")
      }
      for command in ["simulate --seeds 1..12", "summary 1.jsonl 2.jsonl"] {
        let (code, text) = try project.eddy("\(command) --junit out.xml")
        expectEqual(code, 2, "\(text)")
        try expectContains(project.text(of: "out.xml"), "The program may be hanging")
      }
    }

    @Test func aCommandThatNoSeedChoosesKeepsAWholeSweepFromPassing() throws {
      let project = try ProjectFolder(
        services: suite.client,
        commands: [
          "parallel_driver_a": "true", "first_b": "true", "first_c": "true", "first_d": "true",
        ])
      let whole = try project.simulate("--time-limit 3 --seeds 1..2")
      expectEqual(whole.code, 2, "\(whole.text)")
      expectContains(whole.text, "did not run in any seed")
      try expectEqual(project.simulate("--time-limit 3 --seeds 1..2 --require-seen").code, 1)
      try expectEqual(project.simulate("--time-limit 3 --seeds 1..4 --part 1/2").code, 0)
      try expectEqual(project.simulate("--time-limit 3 --seeds 1..1").code, 0)
    }

    @Test(
      arguments: [
        ("sleep 5; exit 1", "", 1), ("kill -SEGV $$", "", 1), ("sh -c 'kill -SEGV $$'; exit $?", "", 1),
        ("exit 1", "--until client", 1), ("exit 0", "", 0),
      ]) func aDiskErrorExcusesOnlyAPromptExit(reaction: String, flags: String, expected: Int32) throws
    {
      let project = try ProjectFolder(services: "client: {command: /app, volumes: [data:/data, ./app:/app]}")
      try project.write(
        "app",
        "#!/bin/bash\necho [start\nwhile head -c 4096 /dev/zero >> /data/log 2>&-; do sleep 0.1; ((SECONDS < 30)) || exit 0; done\n\(reaction)\n"
      )
      let (code, text) = try project.eddy("simulate --disk-faults full \(flags)")
      expectEqual(code, expected, "\(text)")
      try expectEqual(project.log().count { $0 == "[start" }, 1)
      expectEqual(text.contains("Only an exit within 3 s"), reaction.hasPrefix("sleep"), "\(text)")
    }

    @Test func aPromptExitAfterADiskErrorIsNamed() throws {
      let project = try ProjectFolder(
        services: """
          db: {command: [sh, -c, 'while head -c 4096 /dev/zero >> /data/log; do sleep 1; done; exit 1'], volumes: [data:/data]}
          client: {command: sleep infinity}
          """, commands: ["anytime_a": "true"])
      let (code, text) = try project.simulate("--disk-faults full")
      expectEqual(code, 0, "\(text)")
      expectContains(text, "warning: db exited after a disk error")
    }

    @Test func writesThatNeedNoSpaceDoNotTestAFullDisk() throws {
      let project = try ProjectFolder(
        services: """
          db: {command: [sh, -c, 'while echo >> /data/log; do sleep 0.5; done'], volumes: [data:/data]}
          client: {command: sleep infinity}
          """, commands: ["anytime_a": "true"])
      let (code, text) = try project.simulate("--disk-faults full")
      expectEqual(code, 2, "\(text)")
      expectContains(text, "no write needed more space")
    }

    @Test func aShrunkRunKeepsTheFaultAndTheFailure() throws {
      let project = try ProjectFolder(services: suite.client, commands: suite.durability)
      let (code, text) = try project.simulate("\(suite.powerLoss) --seed 1 --shrink")
      expectEqual(code, 1, "\(text)")
      #expect(text.contains(/replay: .*power-loss/), "\(text)")
      expectContains(text, "disappears in a rerun that keeps the")
      expectContains(text, "cmp: EOF on /data/log")
      expectContains(text, "exited with code 1")
    }

    /// Without any driver's work the check fails too, with the same exit code and no output.
    @Test func aShrunkRunDoesNotTradeItsFaultForAShortRun() throws {
      let project = try ProjectFolder(
        services: suite.client,
        commands: [
          "parallel_driver_add": "echo >> /data/log",
          "eventually_check": "[ $(cat /data/log 2>&- | wc -l) -ge 3 ]",
        ])
      let (code, text) = try project.simulate("\(suite.powerLoss) --seed 1 --shrink")
      expectEqual(code, 1, "\(text)")
      #expect(text.contains(/replay: .*power-loss/), "\(text)")
      expectLacks(text, "also fails without")
      expectLacks(text, "also occurs without")
    }

    @Test func slowNodesDelayPackets() throws {
      let project = try ProjectFolder(
        services: """
          server: {command: python3 -m http.server 80, healthcheck: {test: 'true', interval: 1s}}
          client: {command: sleep infinity}
          """,
        commands: [
          "singleton_driver_a":
            "timeout 0.1 bash -c 'exec 3<> /dev/tcp/server/80; echo GET / >&3; echo >&3; read <&3'"
        ])
      try expectEqual(project.simulate().code, 0)
      try expectEqual(project.simulate("--slow-nodes 2 --processing-delay 5000").code, 1)
    }

    @Test(arguments: ["", "--seeds 1..3"]) func aFullTmpOnTheHostIsNoFailureOfAService(flags: String)
      throws
    {
      guard getuid() == 0, try output(of: "/bin/sh", ["-c", "unshare -m true"]).code == 0 else {
        return try skip("mounting /tmp needs root")
      }
      let project = try ProjectFolder(
        services:
          "client: {command: [sh, -c, 'head -c 20000000 /dev/zero > /data/f || rm /data/f /none'], volumes: [data:/data]}"
      )
      // The project and the program may be below /tmp, so both move to another file system.
      let (code, text) = try project.shell(
        """
        unshare -m sh -ec 'mount -t tmpfs spare /mnt; cp compose.yaml "$(command -v eddy)" /mnt; cd /mnt
          mount -t tmpfs -o size=8m,mode=1777 small /tmp; ./eddy simulate \(flags)'
        """)
      expectEqual(code, 255, "\(text)")
      expectContains(text, "The host's /tmp is full")
      expectLacks(text, "1 failing")
    }
  }
}
