import EddyComposeFiles
import EddyServices
import TesterSupport
import Testing

@Suite(.threaded) struct PreviousVersionTests {
  @Test func thePreviousVersionOverridesKeysOfEachReplica() throws {
    let project = try ProjectFolder(
      service: """
        scale: 2
        environment: {MODE: fast, VERSION: 2}
        x-eddy: {previous: {command: old, environment: [VERSION=1]}, rollback: true}
        """)
    let service = try project.service("a-2")
    let old: ServiceProgram = service.beforeUpgrade.program
    let variables: [String] = old.environment.filter { !$0.hasPrefix("PATH=") }
    expectEqual(old.arguments, ["old"])
    expectEqual(variables, ["HOSTNAME=a-2", "MODE=fast", "VERSION=1"])
    expectEqual(service.program.arguments, ["run"])
    expectEqual(service.previous?.allowsRollback, true)
  }

  @Test func thePreviousImageIsPulledAndNotBuilt() throws {
    let project = try ProjectFolder(service: "build: .\npull_policy: build\nx-eddy: {previous: {image: old}}")
    let outline = try project.file.outline().services[0]
    let request = try require(outline.previousImage)
    expectEqual(request.name, "old")
    expectEqual(request.build, nil)
    expectEqual(request.pullPolicy, .ifMissing)
    expectContains(project.refusal, "image old not found")
  }

  @Test(arguments: [
    ("{rollback: true}", "an upgrade requires"), ("{previous: old}", "previous must be a map"),
    ("{previous: {volumes: [/data]}}", "must mount the same volume at /data"),
    ("{previous: {volumes: ['./typo:/app']}}", "bind mount at /app does not exist"),
    ("{previous: {}}", "an upgrade requires"),
    ("{previous: {ports: []}}", "unknown key \"ports\""),
    ("{previous: {command: old}, upgrade: later}", "auto or manual"),
  ])
  func aWrongDeclarationIsRejected(_ text: String, _ problem: String) throws {
    let project = try ProjectFolder(service: "x-eddy: \(text)")
    expectContains(project.refusal, problem)
  }

  @Test(arguments: [
    ("['.:/old']", "/app /lent /old"), ("!override ['.:/old']", "/lent /old"), ("!reset []", "/lent"),
  ])
  func volumesAreMergedAsInAnOverrideFile(_ volumes: String, _ expected: String) throws {
    let project = try ProjectFolder(
      """
      services:
        a: {command: run, volumes: ['.:/app'], volumes_from: [b], x-eddy: {previous: {volumes: \(volumes)}}}
        b: {command: run, volumes: [/lent]}
      """)
    try project.scripts("checks/anytime_a")
    project.file.tests = ["a:\(project.path)/checks"]
    let service = try project.service()
    let old: [String] = service.beforeUpgrade.files.mounts.map(\.target)
    let new: [String] = service.files.mounts.map(\.target)
    expectEqual(old.dropLast().joined(separator: " "), expected)
    expectEqual(new.dropLast().joined(separator: " "), "/app /lent")
    expectEqual(old.last, new.last)
  }
}
