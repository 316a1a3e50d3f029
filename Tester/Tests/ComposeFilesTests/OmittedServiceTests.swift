import EddyComposeFiles
import EddyServices
import TesterSupport
import Testing

/// `--without-service`.
@Suite(.threaded) struct OmittedServiceTests {
  private func project(a: String, b: String) throws -> ProjectFolder {
    try ProjectFolder("services:\n  b: {command: run, \(b)}\n  a: {command: run, \(a)}\n")
  }

  @Test(arguments: [
    "privileged: true", "pid: host", "volumes: ['./docker.sock:/s']", "image: missing", "env_file: missing",
    "environment: ['A=${A:?}']", "extends: {file: missing, service: c}", "networks: [missing]", "links: [c]",
  ])
  func `a rejection names the service, and leaving it out helps`(keys: String) throws {
    let project = try project(a: "depends_on: [b]", b: keys)
    let problem = #expect(throws: ComposeFile.Problem.self) { try project.read() }
    expectEqual(problem?.services, ["b"])
    project.file.omittedServices = ["b"]
    expectEqual(try project.read().services.map(\.dependencies), [[]])
    expectContains(try project.warnings().joined(), "a depends on b, which is left out")
    expectEqual(try project.file.outline().services.map(\.name), ["a"])
  }

  @Test(arguments: [
    ("extends: b", "b", "A is not set"), ("volumes_from: [b]", "b", "needs the volumes of b"),
    ("user: root", "c", "unknown service \"c\""), ("user: root", "*", "cannot leave out a"),
  ])
  func `what the test needs cannot be left out`(keys: String, name: String, message: String) throws {
    let project = try project(a: keys, b: "environment: ['A=${A:?}']")
    (project.file.omittedServices, project.file.suite) = ([name], "a: pytest")
    expectContains(project.refusal, message)
  }
}
