import EddyNode
import Foundation
import TesterSupport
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

  static let projects: [String: Project] = [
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

  @Test(arguments: projects.keys.sorted().prefix(1)) func theIntactTestPassesWithoutTheBugAndFailsWithIt(
    name: String
  )
    throws
  {
    let project = try require(Self.projects[name])
    for (hasBug, expected) in [(false, 0), (true, 1)] as [(Bool, Int32)] {
      let (code, text) = try project.run(hasBug: hasBug, "--seed 1 --no-reruns")
      expectEqual(code, expected, "\(text)")
      #expect(hasBug || !text.contains("warning"), "\(text)")
    }
  }
}
