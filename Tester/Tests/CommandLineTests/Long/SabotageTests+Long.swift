import EddyNode
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension SabotageTests {
  private static let sabotages = [
    Sabotage(name: "hang the drivers", warning: nil) { $0.prepend("sleep infinity", toCommands: "driver_") },
    Sabotage(name: "hang later drivers", warning: nil) {
      $0.prepend("mkdir /var/tmp/once 2>&- || sleep infinity", toCommands: "driver_")
    },
    Sabotage(name: "slow the commands down", warning: nil) { $0.prepend("sleep 100", toCommands: "_") },
    Sabotage(name: "remove the SDK's file", warning: nil) {
      $0.prepend("rm -f $ANTITHESIS_OUTPUT_DIR/*", toCommands: "_")
    },
    Sabotage(name: "redirect the SDK's file", warning: nil) {
      $0.prepend("ln -sf /dev/null $ANTITHESIS_SDK_LOCAL_OUTPUT", toCommands: "_")
    },
    Sabotage(name: "empty /tmp", warning: nil) {
      $0.services["client"]? += ", tmpfs: /tmp"
      $0.prepend("rm -rf /tmp/*", toCommands: "_")
    },
    Sabotage(name: "share the volume", warning: "do not affect the volume data") {
      $0.services["other"] = "command: sleep infinity, volumes: [data:/data]"
    },
    Sabotage(name: "write next to the volume", warning: nil) { project in
      project.commands = project.commands.mapValues { $0.replacing("/data", with: "/var/tmp") }
    },
    Sabotage(name: "exit early", warning: "exited with code 0") { project in
      guard !project.commands.isEmpty else { return }
      project.programs = project.programs.mapValues { $0.replacing("sleep infinity", with: "sleep 4") }
      project.flags.append("--init-timeout 1")
    },
    Sabotage(name: "cut the time limit", warning: "the time limit ended the test") {
      $0.flags.append("--time-limit 0.2")
    },
    Sabotage(name: "start no driver", warning: "--operations has no effect") {
      $0.flags.append("--operations 0")
    },
    Sabotage(name: "kill the commands", warning: "the time limit ended the test") {
      $0.flags.append("--fault 'kill client 0.1..5.9'")
    },
    Sabotage(name: "kill the commands at the end", warning: "killed") {
      $0.flags.append("--fault 'kill client 7.5..7.9'")
    },
    Sabotage(name: "stop the faults", warning: nil) {
      $0.prepend("$ANTITHESIS_STOP_FAULTS 1000", toCommands: "_")
    },
  ]

  @Suite(.long) struct Long {
    private let suite = SabotageTests()

    @Test(arguments: projects.keys.sorted().dropFirst()) func theIntactTestPassesWithoutTheBugAndFailsWithIt(
      name: String
    )
      throws
    {
      try suite.theIntactTestPassesWithoutTheBugAndFailsWithIt(name: name)
    }

    /// Otherwise a sabotage could satisfy the next test by breaking the project's own scripts.
    @Test(arguments: projects.keys.sorted()) func aHarmlessSabotageLetsACorrectProjectPass(name: String)
      throws
    {
      for sabotage in SabotageTests.sabotages
      where ["remove the SDK's file", "empty /tmp"].contains(sabotage.name) {
        var project = try require(SabotageTests.projects[name])
        sabotage.apply(&project)
        let (code, text) = try project.run(hasBug: false, "--seed 1")
        expectEqual(code, 0, "\(sabotage.name): \(text)")
      }
    }

    /// Each sabotage meets each project, half of the time together with another sabotage, in a single run or a sweep.
    @Test(arguments: projects.keys.sorted()) func aSabotagedTestNeverPassesABugInSilence(name: String)
      throws
    {
      let rounds = ProcessInfo.processInfo.environment["EDDY_SABOTAGE_ROUNDS"].flatMap(Int.init) ?? 1
      var random = SeededGenerator(seed: name.utf8.reduce(0) { $0 &* 31 &+ UInt64($1) })
      for first in repeatElement(SabotageTests.sabotages, count: rounds).joined() {
        let second = random.pick(SabotageTests.sabotages.filter { $0.name != first.name }).flatMap {
          random.chance(0.5) ? $0 : nil
        }
        let applied = [first, second].compactMap(\.self)
        var project = try require(SabotageTests.projects[name])
        for sabotage in applied { sabotage.apply(&project) }
        let seed = random.below(1_000)
        let mode = random.chance(0.25) ? "--seeds \(seed)..\(seed + 1) --jobs 1" : "--seed \(seed)"
        let (code, text) = try project.run(hasBug: true, mode)
        let warnings = text.split(separator: "\n").filter { $0.hasPrefix("warning") }
        let isNamed = applied.compactMap(\.warning).contains { words in
          warnings.contains { $0.contains(words) }
        }
        #expect([1, 2].contains(code) || code == 0 && isNamed, "\(applied.map(\.name)) \(mode): \(text)")
      }
    }
  }
}
