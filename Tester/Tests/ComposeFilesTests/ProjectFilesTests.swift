import EddyComposeFiles
import EddyServices
import TesterSupport
import Testing

/// Which files are read, and how their problems are reported.
@Suite(.threaded) struct ProjectFilesTests {
  private func service(_ command: String) -> String { "services: {a: {command: \(command)}}" }

  @Test(arguments: [
    (["docker-compose.yaml": "yaml", "docker-compose.yml": "yml"], "yml"),
    (["compose.yml": "own", "antithesis/config/docker-compose.yaml": "other"], "own"),
    (["antithesis/config/docker-compose.yaml": "other"], "other"),
    (
      ["compose.yml": "base", "compose.override.yaml": "yaml", "docker-compose.override.yml": "later"], "yaml"
    ),
  ])
  func `a directory stands for the files that Docker Compose would read`(
    files: [String: String], command: String
  ) throws {
    let project = try ProjectFolder(
      "", Dictionary(uniqueKeysWithValues: files.map { ("p/" + $0, service($1)) }))
    project.file.path = project.path + "/p"
    try expectEqual(project.service().program.arguments, [command])
  }

  @Test func `COMPOSE_FILE and env files select the files and their variables`() throws {
    let project = try ProjectFolder(
      service("base"),
      [
        ".env": "COMPOSE_FILE=compose.yaml:test.yaml\nV=default", "test.yaml": service("$V"),
        "ci.env": "V=ci",
      ])
    project.file.path = project.path
    try expectEqual(project.service().program.arguments, ["default"])
    project.file.environmentFiles = [project.path + "/ci.env"]
    try expectEqual(project.service().program.arguments, ["base"])
    (project.file.path, project.file.overrides) = (
      project.path + "/compose.yaml", [project.path + "/test.yaml"]
    )
    try expectEqual(project.service().program.arguments, ["ci"])
  }

  @Test func `all problems are reported at once, without their consequences`() throws {
    let project = try ProjectFolder(
      """
      services:
        web:
          build: .
          privileged: true
          devices: [/dev/kvm]
          depends_on: {db: {condition: service_healthy}, cahce: {}}
        db:
          image: postgres:16
          enviroment: {}
          volumse: []
          working_dir: ${DIRECTORY:?}
          volumes: ['a:/a', 'b:/b']
      name: shop
      """)
    let lines = project.refusal.split(separator: "\n").map {
      $0.split(separator: " ").prefix(3).joined(separator: " ")
    }
    expectEqual(
      lines,
      [
        "the Compose project", "compose.yaml:3: image shop-web", "compose.yaml:4: privileged is",
        "compose.yaml:5: devices is",
        "compose.yaml:6: unknown service", "compose.yaml:8: image postgres:16", "compose.yaml:9: unknown key",
        "compose.yaml:10: unknown key", "compose.yaml:11: environment variable", "compose.yaml:12: \"a\" is",
        "compose.yaml:12: \"b\" is",
      ])
  }

  @Test func `the syntax of YAML 1.2 is read, and strings stay as they are`() throws {
    let project = try ProjectFolder(
      """
      x-é: &common.env {A: "&a.b {c:}", HOME:}
      services: {a: {command: run, environment: *common.env}}
      """)
    project.file.variables["HOME"] = "/h"
    try expectEqual(project.environment(), ["A=&a.b {c:}", "HOME=/h"])
  }

  @Test func `reset removes an entry, after extends has been resolved`() throws {
    let project = try ProjectFolder(
      "services: {a: {command: run, environment: [A=1, B=1], depends_on: [c]}, b: {extends: a, depends_on: !reset []}, c: {}}",
      [
        "compose.override.yaml":
          "services: {a: {environment: {A: !reset null}, depends_on: {c: !reset null}}, c: !reset null}"
      ])
    (project.file.path, project.file.variables["A"]) = (project.path, "shell")
    try expectEqual(project.read().services.map(\.dependencies), [[], []])
    try expectEqual(project.environment("a"), ["B=1"])
    try expectEqual(project.environment("b"), ["A=1", "B=1"])
  }

  @Test func `a service borrows the volumes of another service`() throws {
    let project = try ProjectFolder(
      """
      services:
        a: {command: run, volumes_from: ['b:ro'], volumes: ['own:/own']}
        b: {command: run, volumes: ['data:/data', 'data:/own'], tmpfs: /t}
      volumes: {own: , data: {external: true}}
      """)
    var borrowed = ServiceFiles.Mount(.volume("data"), at: "/data", isReadOnly: true)
    borrowed.isExternal = true
    try expectEqual(project.service().files.mounts, [borrowed, .init(.volume("own"), at: "/own")])
    try expectEqual(
      project.warnings(),
      [
        "compose.yaml:4: the external volume data starts as a new volume in each run."
      ])
  }
}
