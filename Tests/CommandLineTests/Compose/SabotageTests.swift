import EddyNode
import Expectations
import Foundation
import Skipping
import TestThreads
import Testing

/// A mutation test of verdicts: small projects, each with a bug that its test finds, get sabotaged tests. A project with its
/// bug must never exit with code 0 without a warning that names what was sabotaged.
@Suite(.threaded, .needsNamespaces) struct SabotageTests {
  /// A project as the texts that sabotage changes. `BUG` in a script is `true` or `false`.
  struct Project: Sendable {
    var services = ["client": "command: /app/client, volumes: [data:/data, ./app:/app]"]
    /// The main programs of the services, by their names.
    var programs = ["client": "sleep infinity"]
    var commands: [String: String] = [:]
    var flags: [String] = []

    mutating func prepend(_ line: String, toCommands prefix: String) {
      for (name, script) in commands where name.contains(prefix) { commands[name] = "\(line)\n\(script)" }
    }

    func run(hasBug: Bool, _ more: String) throws -> (code: Int32, text: String) {
      func script(_ text: String) -> String { text.replacing("BUG", with: "\(hasBug)") }
      let folder = try ProjectFolder(
        services: services.sorted { $0.key < $1.key }.map { "\($0.key): {\($0.value)}" }.joined(
          separator: "\n"),
        commands: commands.mapValues(script))
      for (name, text) in programs { try folder.writeScript("app/\(name)", script(text)) }
      let tests = commands.isEmpty ? "" : "--test client:test"
      return try folder.eddy(
        "simulate compose.yaml --time-limit 8 \(tests) \(flags.joined(separator: " ")) \(more)")
    }
  }

  struct Sabotage: Sendable {
    let name: String
    /// Words of the warning that excuses exit code 0; nil if nothing does.
    let warning: String?
    let apply: @Sendable (inout Project) -> Void
  }

  private static let projects: [String: Project] = [
    "lost writes": Project(
      commands: [
        "parallel_driver_add":
          "echo $$ >> /data/log; BUG || sync /data/log /data; echo $$ >> /var/tmp/acknowledged",
        "eventually_check": "! grep -vxFf <(cat /data/log) /var/tmp/acknowledged",
      ], flags: ["--fault 'power-loss client 6..7'"]),
    "late assertion": Project(commands: [
      "parallel_driver_a": "sleep 1; always balance $(BUG && echo false || echo true)"
    ]),
    "long suite": Project(commands: ["singleton_driver_a": "sleep 30; ! BUG", "eventually_b": "true"]),
    "final check": Project(commands: ["serial_driver_a": "sleep 1", "finally_b": "! BUG"]),
    "workload service": Project(programs: ["client": "always started true; sleep 6; ! BUG"]),
    "crash after a restart": Project(
      services: [
        "client": "command: /app/client, volumes: [./app:/app]",
        "db": "command: /app/db, volumes: [data:/data, ./app:/app]",
      ],
      programs: [
        "client": "sleep infinity", "db": "mkdir /data/lock || { sleep 1; ! BUG; } || exit 1; sleep infinity",
      ],
      commands: ["anytime_a": "true"], flags: ["--fault 'kill db 4..5'"]),
  ]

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

  @Test(arguments: projects.keys.sorted().prefix(1)) func theIntactTestPassesWithoutTheBugAndFailsWithIt(
    name: String
  )
    throws
  {
    let project = try require(Self.projects[name])
    for (hasBug, expected) in [(false, 0), (true, 1)] as [(Bool, Int32)] {
      let (code, text) = try project.run(hasBug: hasBug, "--seed 1")
      expectEqual(code, expected, "\(text)")
      #expect(hasBug || !text.contains("warning"), "\(text)")
    }
  }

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
