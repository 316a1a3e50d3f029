import Skipping
import Testing

@Suite(.needsNamespaces) struct ProjectStartTests {
  @Test func `only a changed project gets another trial run`() throws {
    let project = try ProjectFolder(services: "db: {command: sh /db.sh, volumes: ['./db.sh:/db.sh:ro']}")
    for (word, hasTrial) in [("one", true), ("one", false), ("two", true)] {
      try project.write("db.sh", "echo \(word)\n")
      let text = try project.shell("eddy simulate compose.yaml --until db --log-stderr").text
      #expect(text.contains("(trial run) db: \(word)") == hasTrial, "\(text)")
      #expect(text.contains("\ndb: \(word)"), "\(text)")
    }
  }

  @Test(arguments: ["", "--awaits-setup false"])
  func `an interrupted start keeps its logs`(flags: String) throws {
    let project = try ProjectFolder(
      services: """
        db:
          command: sh -c 'echo rebuilding; while sleep 0.001; do true; done'
          healthcheck: {test: 'false', interval: 200s}
        """)
    let (code, text) = try project.shell(
      """
      : > out
      '\(Files.executable("eddy"))' simulate compose.yaml --log-stderr \(flags) > out 2>&1 &
      for _ in $(seq 600); do grep -q 'db: rebuilding' out && break; sleep 0.1; done
      kill $!; wait $!; echo code=$?; eddy logs
      """)
    #expect(code == 0 && text.contains("code=143") && text.contains("db | rebuilding"), "\(text)")
  }
}
