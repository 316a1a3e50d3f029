import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension SiteSweepTests {
  @Suite(.long) struct Long {
    private let test: SiteSweepTests

    init() throws { test = try SiteSweepTests() }

    @Test func aFindingNamesItsSiteAndTheUnsafeOrder() throws {
      let (code, text) = try test.simulate("--swarm --seeds 1..20 --until-failure --jobs 1", bug: "unlink")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "It crashed before `rename of set.new to set`.")
      expectContains(text, ". To check the rest, use --seeds ")
      let replay = try require(
        text.firstMatch(of: /\nreplay: (.* --fault 'on unlink#\d+ of set in n0: .*)\n(digest: \d+)/),
        "\(text)")
      try expectContains(test.folder.shell(String(replay.1)).text, String(replay.2))
      try test.folder.shell(
        "sed -i 's/^    with open(name + /    os.sync(); open(\"other\", \"a\").write(\"x\")\\n&/' saving.py")
      try expectEqual(test.folder.shell(String(replay.1)).code, 1, "the command survives an edit")
    }

    @Test func aCorrectProgramPassesAllSitesWithAllDiskFaults() throws {
      let flags: String = "--swarm --disk-faults tear,fail,full"
      for part in 1...2 { _ = try test.simulate("\(flags) --part \(part)/2 --findings \(part).jsonl") }
      let (code, text) = try test.folder.eddy("summary 1.jsonl 2.jsonl --html sweep.html")
      expectEqual(code, 0, "\(text)")
      #expect(text.contains(/Checked (\d+) of \1 crash states/), "\(text)")
      expectContains(text, "add --disk-faults strict")
      try expectLacks(test.folder.text(of: "1.jsonl"), "\"kind\":\"unknown")
      try expectContains(
        test.folder.text(of: "sweep.html"), "rename of set.new to set following fsync of set.new in n0")
    }

    @Test func aStrictSweepIsNotAskedToBeStrict() throws {
      let text: String = try test.simulate("--swarm --disk-faults strict").text
      #expect(text.contains(/Checked (\d+) of \1 crash states/), "\(text)")
      expectLacks(text, "add --disk-faults strict")
    }

    @Test func aSeedIsTheSameAloneAndInASweep() throws {
      _ = try test.simulate("--swarm --seeds 1..16 --no-reruns --findings found", bug: "unlink")
      let summary: String = try test.folder.eddy("summary found").text
      let found = try require(summary.firstMatch(of: /digests: (\d+) \(seed (\d+)\)/), "\(summary)")
      try expectContains(
        test.simulate("--swarm --seed \(found.2) --no-reruns", bug: "unlink").text, "digest: \(found.1)")
    }

    @Test func theCommandOfARandomSeedDoesNotDependOnTheSites() throws {
      let text: String = try test.simulate("--swarm --seed 5").text
      let replay = try require(
        text.firstMatch(of: /\nreplay: (.* --skip-sites all --seed 2 .*)\n(digest: \d+)/), "\(text)")
      try expectContains(test.folder.shell(String(replay.1)).text, String(replay.2))
    }

    @Test func aCrashInTheFirstStartSaysSoAndCanBeLeftOut() throws {
      let text: String = try test.simulate("--swarm", bug: "stamp").text
      expectContains(text, "This was its first start, so no data was at stake yet.")
      expectContains(text, "add --skip-sites first-start")
      let (code, rest) = try test.simulate("--swarm --seeds 1..30 --skip-sites first-start", bug: "stamp")
      expectEqual(code, 0, "\(rest)")
    }

    @Test func aRecoveryHasSites() throws {
      let list: String = try test.simulate("--swarm --list-faults", bug: "repair").text
      let seed = try require(
        list.firstMatch(of: /\n(\d+) +on .*; on truncate#1 of set in n0: kill/), "\(list)")
      let (code, text) = try test.simulate("--swarm --seed \(seed.1)", bug: "repair")
      expectEqual(code, 255, "\(text)")
    }

    @Test(.needsNamespaces) func servicesHaveSitesAndTestCommandsDoNot() throws {
      let project = try ProjectFolder(
        services: """
          db: {command: /db, volumes: [data:/data, ./db:/db]}
          client: {command: sleep infinity}
          """, commands: ["parallel_driver_a": "echo > /tmp/notes"])
      try project.writeScript("db", "echo > /data/version; while sleep 1; do echo >> /data/log; done")
      let list: String = try project.simulate("--swarm --time-limit 5 --init-timeout 1 --list-faults").text
      expectLacks(list, "notes")
      let seeds = list.matches(of: /\n(\d+) +on write#\d+ of \/data\/\w+ .*power-loss/)
      expectContains(list, " in db during setup: power-loss")
      for seed in seeds {
        let (code, text) = try project.simulate("--swarm --time-limit 5 --init-timeout 1 --seed \(seed.1)")
        expectEqual(code, 0, "\(text)")
      }
    }

    @Test(.needsNamespaces, arguments: ["reset app>cache 100%", "late app>cache 100% 5"], [false, true])
    func aNetworkFaultHitsOneLink(fault: String, isByTest: Bool) throws {
      let server: String = "{command: python3 -S -m http.server 80}"
      let project = try ProjectFolder(
        services: "cache: \(server)\ndb: \(server)\napp: {command: /probe, volumes: [./probe:/probe]}")
      try project.writeScript(
        "probe",
        """
        sleep 1; \(isByTest ? "eddy-ctl fault '\(fault)'" : "")
        for name in cache db; do
          timeout 2 bash -c "exec 3<>/dev/tcp/$name/80; printf 'HEAD / HTTP/1.0\\n\\n' >&3; read -r <&3" && echo "[$name"
        done 2>&-
        """)
      let (code, text) = try project.eddy("simulate --until app \(isByTest ? "" : "--fault '\(fault) 0..9'")")
      expectEqual(code, 0, "\(text)")
      try expectEqual(project.log("app").filter { !$0.isEmpty }, ["[db"])
    }
  }
}
