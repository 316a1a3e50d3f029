import EddyComposeFiles
import EddyServices
import TesterSupport
import Testing

/// A command of `--suite` or `--run` that names no service.
@Suite(.threaded) struct HostServiceTests {
  private func project(_ command: String, keys: String = "") throws -> ProjectFolder {
    let project = try ProjectFolder(service: keys)
    (project.file.suite, project.file.workingDirectory) = (command, project.path)
    return project
  }

  @Test(arguments: [
    ("pytest", true), ("pytest a.py::test", true), ("npm run test:e2e", true),
    ("curl http://localhost:80", true),
    ("URL=http://a pytest", true), ("./test:all", true), ("a: pytest a.py::test", false), ("a:pytest", false),
    (" a : pytest", false),
  ])
  func `only one word before a colon is a service`(command: String, isOnHost: Bool) throws {
    expectEqual(try project(command).read().hostCommand != nil, isOnHost)
  }

  @Test(arguments: [
    ("b: pytest", "unknown service \"b\". Services: a"), ("a pytest", "use --suite 'a: COMMAND'"),
    ("pytst", "cannot find the program \"pytst\""), ("a:", "must be"), (": x", "must be"),
    ("x 'y", "must be"),
  ])
  func `a mistyped command is rejected`(command: String, message: String) throws {
    let project = try project(command)
    project.file.variables["PATH"] = project.path
    expectContains(project.refusal, message)
  }

  @Test func `the host gets a free name, the ports and the project's mounts`() throws {
    let project = try project(
      "pytest", keys: "hostname: host\nports: ['80:81']\nvolumes: ['.:/app', '/etc:/e']")
    let host = try project.service("host2")
    expectEqual(host.files.mounts.map(\.target), [project.path])
    expectEqual(host.host.localhost, 1)
    expectEqual(try project.service().host.publishedPorts, [80: 81])
  }

  @Test func `the shell's variables are inherited, except for those of its session`() throws {
    let project = try project("check ${A_KEY}", keys: "environment: {P: local, Q: 'x$B_KEY'}")
    project.file.variables = [
      "DATABASE_URL": "db", "TERM": "xterm", "http_proxy": "p", "GH_TOKEN": "t", "PGPASSWORD": "local",
      "A_KEY": "1",
      "B_KEY": "2",
    ]
    expectEqual(
      try project.environment("host"),
      ["A_KEY=1", "B_KEY=2", "DATABASE_URL=db", "GH_TOKEN=t", "PGPASSWORD=local", "PWD=\(project.path)"])
    expectEmpty(try project.warnings())
  }

  @Test(arguments: ["SSH_HOST", "CI_DATABASE", "AUTH_URL", "KEY_PREFIX", "BYPASS_CACHE"])
  func `a setting with a similar name is inherited`(name: String) throws {
    let project = try project("check")
    project.file.variables = [name: "1"]
    try expectContains(project.environment("host"), "\(name)=1")
  }
}
