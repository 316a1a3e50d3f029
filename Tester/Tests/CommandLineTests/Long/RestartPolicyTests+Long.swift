import TesterSupport
import Testing

@testable import CommandLineTests

extension RestartPolicyTests {
  @Suite(.long) struct Long {
    private let suite = RestartPolicyTests()

    @Test func `a service that comes up late is valid, and its restarts are counted`() throws {
      let project = try ProjectFolder(
        services: """
          db: {command: [sh, -c, 'sleep 2; touch /data/ready; exec sleep infinity'], volumes: [data:/data]}
          app: {restart: on-failure, command: [sh, -c, 'test -e /data/ready && exec sleep infinity'], volumes: [data:/data]}
          """)
      for (command, count) in [
        ("simulate . --verify", 5), ("check store/latest", 5), ("simulate . --seeds 1..2 --verbose", 10),
      ] {
        let (code, text) = try project.eddy(command)
        expectEqual(code, 0, "\(text)")
        expectContains(text, "app (\(count) restarts)")
      }
    }

    @Test(
      arguments: [
        ("always", "true", "never stayed up"),
        ("on-failure", "sleep 15; exit 1", "never stayed up"),
        ("on-failure", "rm /long && sleep 12 || { touch /long; sleep 1; }; exit 1", "never stayed up"),
        ("on-failure:2", "exit 3", "exited with code 3"),
        ("always", "test -e /ran && exec sleep infinity; touch /ran; sleep 1; kill -SEGV $$$$", "SIGSEGV"),
        (
          "always", "test -e /ran && exec sleep infinity; touch /ran; sleep 1; exit 134",
          "exited with code 134"
        ),
      ])
    func `a policy does not hide a crash or a crash loop`(policy: String, script: String, words: String)
      throws
    {
      try suite.`a policy does not hide a crash or a crash loop`(policy: policy, script: script, words: words)
    }

    @Test func `a service that waits for its restart when time runs out gets its chance`() throws {
      let services = """
        db: {command: [sh, -c, 'while touch /data/up; do sleep 0.2; done'], volumes: [data:/data]}
        app:
          restart: always
          command: [sh, -c, 'while sleep 0.5; do rm /data/up || exit 1; done']
          volumes: [data:/data]
        """
      let (code, text) = try suite.run(services, "--fault 'kill db 1..30' --time-limit 30 --liveness 5")
      expectEqual(code, 0, "\(text)")
      expectContains(text, "by its restart policy")
    }

    @Test(arguments: ["kill", "pause"]) func `a policy does not end a fault early`(fault: String) throws {
      let project = try ProjectFolder(
        services: "app: {restart: always, command: [sh, -c, 'echo started $$(date +%s); sleep 1']}")
      let (code, text) = try project.eddy(
        "simulate . --time-limit 6 --fault '\(fault) app 1.05..5.5'")
      let starts = try project.lines("node-logs/app.log").compactMap {
        $0.split(separator: " ").last.flatMap { Int($0) }
      }
      expectEqual(code, 0, "\(starts) \(text)")
      try #require(starts.count > 1, "\(starts) \(text)")
      expectEqual(starts[1] - starts[0], 5, "\(starts) \(text)")
      expectEqual(starts.count, Set(starts).count, "\(starts) \(text)")
    }

    @Test(
      arguments: [
        "{command: sleep 600, healthcheck: {test: 'false', interval: 1s}}, service_healthy",
        "{command: sleep 600}, service_healthy", "{command: 'false'}, service_completed_successfully",
      ])
    func `an optional dependency that fails gives a warning`(extra: String) throws {
      let (service, condition) = (
        extra.split(separator: ", service_")[0], extra.split(separator: " ").last ?? ""
      )
      func services(required: Bool) -> String {
        "extra: \(service)\napp: {command: 'true', depends_on: {extra: {condition: \(condition), required: \(required)}}}"
      }
      let (code, text) = try suite.run(services(required: false), "--until app")
      expectEqual(code, 0, "\(text)")
      expectContains(text, "warning: ")
      try expectAtLeast(suite.run(services(required: true), "--until app").code, 254)
    }
  }
}
