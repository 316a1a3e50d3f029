import TesterSupport
import Testing

@Suite(.threaded, .needsNamespaces) struct UpgradeTests {
  @Test func `the timeline shows when the new version ran`() throws {
    let project = try ProjectFolder(
      services: "db: {command: sleep 999, init: true, x-eddy: {previous: {command: sleep 998}}}")
    let text = try project.shell(
      "eddy simulate compose.yaml --seed 1; grep -o 'new version from [0-9.]* s' store/latest/index.html"
    ).text
    expectContains(text, "then the new one from 5.000 s")
    expectContains(text, "new version from 5.000 s")
  }

  @Test(arguments: [("--run 'db: true'", "would kill the command"), ("--until db", "would restart the test")])
  func `the service of the test cannot be upgraded`(flags: String, words: String) throws {
    let project = try ProjectFolder(
      services: "db: {command: sleep 9, x-eddy: {previous: {command: sleep 8}}}")
    let result = try project.eddy("simulate compose.yaml \(flags)")
    expectNotEqual(result.code, 0, "\(result.text)")
    expectContains(result.text, words)
  }

  @Test(arguments: ["kill", "stop"]) func `a restart before an upgrade runs the previous version`(
    fault: String
  ) throws {
    let project = try ProjectFolder(
      services:
        "db: {command: sh -c 'echo new; sleep 99', x-eddy: {previous: {command: sh -c 'echo old; sleep 99'}}}"
    )
    let text = try project.shell(
      "eddy simulate compose.yaml --seed 1 --log-stderr --fault '\(fault) db 1..8'"
    ).text
    expectEqual(
      text.split(separator: "\n").filter { $0.hasPrefix("db: ") }, ["db: old", "db: old", "db: new"],
      "\(text)")
  }

  @Test func `each version has its own bind mounts`() throws {
    let project = try ProjectFolder(
      services:
        "db: {command: /app, init: true, healthcheck: {test: 'true', interval: 1s}, volumes: ['./new:/app'], x-eddy: {previous: {volumes: ['./old:/app']}}}"
    )
    for name in ["old", "new"] { try project.writeScript(name, "echo \(name); exec sleep 99") }
    let (code, text) = try project.shell("eddy simulate compose.yaml --seed 1 --log-stderr")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "db: old\ndb: new")
  }

  @Test func `a missing previous image must be pulled by name`() throws {
    let project = try ProjectFolder(services: "db: {command: sleep 9, x-eddy: {previous: {image: 'db:1'}}}")
    let text = try project.shell("eddy simulate compose.yaml").text
    expectContains(text, "docker pull db:1")
    expectLacks(text, "--ignore-buildable")
  }

  @Test(arguments: ["V", "OTHER"]) func `an upgrade whose only difference is overridden is Unknown`(
    name: String
  ) throws {
    let project = try ProjectFolder(
      services: "db: {command: sleep 999, init: true, x-eddy: {previous: {environment: [V=1]}}}")
    let result = try project.eddy("simulate compose.yaml --seed 1 --env \(name)=2")
    let isUntested: Bool = result.text.contains("upgrade of db was not tested")
    expectEqual(isUntested, name == "V", "\(result.text)")
    if isUntested { expectEqual(result.code, 2) }
  }
}
