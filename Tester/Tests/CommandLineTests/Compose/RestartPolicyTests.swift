import TesterSupport
import Testing

/// Restart policies, and dependencies that need not come up.
@Suite(.threaded, .needsNamespaces) struct RestartPolicyTests {
  func run(_ services: String, _ flags: String = "") throws -> (code: Int32, text: String) {
    try ProjectFolder(services: services).eddy("simulate . \(flags)")
  }

  @Test(
    arguments: [
      ("always", "exit 1", "never stayed up")
    ])
  func `a policy does not hide a crash or a crash loop`(policy: String, script: String, words: String) throws
  {
    let (code, text) = try run("app: {restart: '\(policy)', command: [sh, -c, '\(script)']}")
    expectEqual(code, 1, "\(text)")
    expectContains(text, words)
  }

  @Test func `a crash loop quotes only its last attempt, and the report counts the restarts`() throws {
    let project = try ProjectFolder(
      services: "app: {restart: always, command: [sh, -c, 'echo stale lock; exit 1']}")
    let (_, text) = try project.eddy("simulate")
    expectEqual(text.ranges(of: "| stale lock").count, 1, "\(text)")
    try expectContains(project.text(of: "store/latest/index.html"), " restarts)</td>")
  }

  @Test func `a crash loop fails although the --until service is done at once`() throws {
    let services =
      "app: {restart: always, command: [sh, -c, 'sleep 0.1; exit 1']}\ntests: {command: sleep 0.15}"
    let (code, text) = try run(services, "--until tests")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "never stayed up")
  }

  @Test func `a first exit while another service is watched is no crash loop`() throws {
    let services = [("a", 590), ("b", 1_000)].map {
      "\($0): {restart: on-failure, command: [sh, -c, 'mkdir /ran || exec sleep infinity; sleep \($1); exit 1']}"
    }
    let (code, text) = try run(services.joined(separator: "\n"), "--time-limit 600")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "Unknown: a exited with code 1, although no fault had started")
  }

  @Test func `a service that becomes healthy late must be healthy after the faults`() throws {
    let script = "rm -f /up; mkdir /lock && sleep 5 && touch /up; sleep infinity"
    let api = "api: {command: [sh, -c, '\(script)'], healthcheck: {test: test -e /up, interval: 1s}}"
    let (code, text) = try run(api, "--fault 'kill api 8..9' --liveness 20 --no-reruns")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "still unhealthy")
  }

  @Test func `the --until service is not restarted`() throws {
    let script = "test -e /ran || { touch /ran; exit 1; }"
    try expectEqual(
      run("tests: {restart: on-failure, command: [sh, -c, '\(script)']}", "--until tests").code, 1)
  }

  @Test(arguments: ["pause", "kill"])
  func `a fault on an optional dependency that has failed has no effect`(fault: String) throws {
    let services = """
      extra: {command: 'false', healthcheck: {test: 'false', interval: 1s}}
      app: {command: sleep infinity, depends_on: {extra: {condition: service_healthy, required: false}}}
      """
    let (code, text) = try run(services, "--run 'app: sleep 5' --fault '\(fault) extra 1..2'")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "extra had already exited")
  }

  @Test func `an unhealthy service that nobody waits for does not stop the test`() throws {
    let web = "web: {command: sleep infinity, healthcheck: {test: 'false', interval: 1s}}"
    let (code, text) = try run(web, "--run 'web: true'")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "so the test went on")
    expectContains(text, "healthcheck: {disable: true}")
    try expectEqual(run(web, "--fault 'kill web 1..2'").code, 2)
  }
}
