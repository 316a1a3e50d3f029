import Skipping
import Testing

@Suite(.needsNamespaces) struct ComposeControlTests {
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
      test "$(getent hosts db)" != "$old"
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
    #expect(starts == expected, "\(text)")
    for words in ["code 7 at 4.0", "listed=0", "by eddy-ctl", "the test ran `eddy-ctl down -v -t 0 db`"] {
      #expect(text.contains(words), "\(text)")
    }
  }

  @Test func `a power loss by the test conflicts with --no-disk`() throws {
    let project = try makeProject()
    try project.writeScript("run", "eddy-ctl fault power-loss db")
    let result = try project.eddy("simulate compose.yaml --run 'client: /run.sh' --no-disk")
    #expect(result.code != 0 && result.text.contains("Remove --no-disk"), "\(result.text)")
  }
}
