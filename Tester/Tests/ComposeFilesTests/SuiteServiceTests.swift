import EddyComposeFiles
import EddyServices
import TesterSupport
import Testing

/// Where the command of `--suite` runs.
@Suite(.threaded) struct SuiteServiceTests {
  private func read(_ keys: String, others: String = "b: {command: serve}") throws -> Composition {
    let project = try ProjectFolder("services: {a: {\(keys)}, \(others)}\n")
    project.file.suite = "a: sh check.sh"
    return try project.read()
  }

  @Test(arguments: [
    "command: sleep 60", "command: tail -f /dev/null", "command: bash, tty: true", "user: root",
    "command: ./check.sh", "command: sh -c 'migrate && npm test'", "command: pytest -x, ports: [80]",
    "command: other, profiles: [test]", "command: other, scale: 0", "command: pytest, network_mode: host",
  ])
  func `the suite replaces an idle command or a test command`(keys: String) throws {
    let composition = try read(keys)
    expectEqual(composition.suite?.service, 0)
    expectEqual(composition.suite?.name, "sh")
    expectEqual(composition.services.map(\.program.arguments.last), ["--idle", "serve"])
  }

  @Test func `a command that prepares the container still runs`() throws {
    let composition = try read("command: sh -c 'install && sleep infinity'")
    expectEqual(composition.suite?.service, 0)
    expectEqual(composition.services[0].program.arguments[0], "sh")
  }

  @Test(arguments: [
    "command: rails server -e test", "command: sh -c 'sleep 5; serve'",
    "command: sh -c 'serve & sleep infinity'",
    "command: sh -c 'pip install pytest && serve'", "command: serve, profiles: [test], ports: ['80:80']",
    "command: serve, scale: 2, healthcheck: {test: probe}",
    "command: serve, x-eddy: {previous: {image: old}}",
  ])
  func `an application gets an idle copy`(keys: String) throws {
    let composition = try read("\(keys), volumes: [/data]")
    let suite = try require(composition.suite)
    let (original, copy) = (composition.services[0], composition.services[suite.service])
    expectEqual(copy.name, "a-suite")
    expectEqual(copy.files, original.files)
    expectEqual(copy.host.localhost, 0)
    expectNil(copy.healthCheck)
    expectEmpty(copy.host.aliases)
    expectEmpty(copy.host.publishedPorts)
    expectEqual(original.sparedFrom, [])
    expectNil(original.previous)
  }

  @Test func `only the dependencies in its profile start`() throws {
    let composition = try read(
      "profiles: [ci], depends_on: [b], network_mode: 'service:b'",
      others: "b: {command: serve, profiles: [ci]}, lint: {command: lint, profiles: [ci]}")
    expectEqual(composition.services.map(\.name), ["a", "b"])
    expectEqual(composition.services[0].host.localhost, 1)
  }

  @Test func `published ports in each syntax`() throws {
    let ports =
      "'1:11', '[::1]:2-3:12-13/tcp', {published: 4, target: 14}, '5-6:15', '7:17/udp', 18, '127.0.0.1::19'"
    let composition = try read("user: root", others: "b: {command: serve, scale: 2, ports: [\(ports)]}")
    let expected: [[UInt16: UInt16]] = [[:], [1: 11, 2: 12, 3: 13, 4: 14, 5: 15], [6: 15]]
    expectEqual(composition.services.map(\.host.publishedPorts), expected)
  }
}
