import TesterSupport
import Testing

@Suite(.threaded, .needsNamespaces) struct ComposeControlTests {
  private func makeProject() throws -> ProjectFolder {
    try ProjectFolder(
      services: """
        db:
          command: sh -c 'echo "found [$$(ls /data)]"; touch /data/file; exec sleep infinity'
          volumes: ['data:/data']
        client: {command: sleep infinity, volumes: ['./run:/run.sh:ro']}
        """)
  }

  @Test func `a test replaces a container, and the report shows its actions`() throws {
    let project = try makeProject()
    try project.writeScript(
      "run",
      """
      set -e
      old=$(getent hosts db)
      eddy-ctl up -d -t 2 --force-recreate db
      test "$(getent hosts db)" = "$old"
      sleep 1
      eddy-ctl down -v -t 0 db
      eddy-ctl up -d db
      sleep 1
      echo "listed=$(grep -cw db /etc/hosts)"
      exit 7
      """)
    let text = try project.shell("eddy simulate compose.yaml --run 'client: /run.sh' --log-stderr").text
    let starts: [Substring] = text.split(separator: "\n").filter { $0.hasPrefix("db: found") }
    let expected: [Substring] = ["db: found []", "db: found [file]", "db: found []"]
    expectEqual(starts, expected, "\(text)")
    for words in ["code 7 at 4.0", "listed=0", "by eddy-ctl", "the test ran `eddy-ctl down -v -t 0 db`"] {
      expectContains(text, words)
    }
  }

  @Test func `a killed call only completes the restart that it has begun`() throws {
    let project = try ProjectFolder(
      services: """
        db: {command: sleep infinity}
        api: {command: sleep infinity, depends_on: {db: {condition: service_started, restart: true}}}
        sick: {command: sleep infinity, profiles: [x], healthcheck: {test: 'false', interval: 1s}}
        client: {command: sleep infinity, volumes: ['./run:/run.sh:ro']}
        """)
    try project.writeScript(
      "run",
      """
      timeout 1 eddy-ctl up --wait sick
      timeout 1 eddy-ctl restart -t 2 db
      sleep 6
      echo "running=$(eddy-ctl ps -q db)"
      eddy-ctl restart -t 0 db
      exit 7
      """)
    let text = try project.shell("eddy simulate compose.yaml --run 'client: /run.sh' --verbose").text
    expectContains(text, "running=db")
    expectContains(text, "depends on:")
    for words in ["sick is unhealthy", "No faults were requested", "/eddy-ctl ("] {
      expectLacks(text, words)
    }
    let log = try project.shell("eddy logs | grep -oE 'eddy-ctl restart|starts: stop [a-z]+' | xargs").text
    let order = "eddy-ctl restart starts: stop db eddy-ctl restart starts: stop db starts: stop api"
    expectContains(log, order)
  }

  @Test func `a power loss by the test only reboots the host under --no-disk`() throws {
    let project = try makeProject()
    try project.writeScript("run", "eddy-ctl fault power-loss db")
    let result = try project.eddy("simulate compose.yaml --run 'client: /run.sh' --no-disk")
    expectEqual(result.code, 0, "\(result.text)")
    let replay = try project.eddy("replay").text
    expectLacks(replay, "--ctl-needs")
    expectContains(replay, "The replay matches")
  }
}
