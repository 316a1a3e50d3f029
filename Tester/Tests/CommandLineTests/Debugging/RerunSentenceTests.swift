import TesterSupport
import Testing

/// A sentence about a rerun is true of the replay command with the flags that it cites.
@Suite(.threaded, .needsNamespaces) struct RerunSentenceTests {
  /// `app` runs one command at 1 s, and fails after a restart unless the other succeeds. `cache` never syncs.
  func project(first: String, afterRestart: String) throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        cache: {command: [sh, -c, 'sleep 1; echo 1 > /c/a; sleep 99'], volumes: [/c]}
        app: {command: [sh, /p/script], volumes: ['.:/p:ro', 'data:/data'], healthcheck: {test: 'true', interval: 1s}}
        """)
    try project.write(
      "script",
      """
      cd /data
      if [ -e started ]; then \(afterRestart) || exit 1; else : > started; sync; sleep 1; \(first); fi
      sleep 99
      """)
    return project
  }

  static let powerLoss = "compose.yaml --time-limit 5 --fault 'power-loss cache,app 2..3'"

  @Test(arguments: [("new", 0), ("busy", 1)])
  func `only the file that --keep-writes names survives`(file: String, expected: Int32) throws {
    let (code, text) = try project(first: "seq 9 > busy; echo 1 > new", afterRestart: "[ -s new ]").eddy(
      "simulate \(Self.powerLoss) --no-reruns --keep-writes app:/data/\(file)")
    expectEqual(code, expected, "\(text)")
  }

  @Test(arguments: [
    ("db", "there is no node or service db"), ("app@0", "must be all"),
    ("app:typo", "kept nothing of typo"),
  ])
  func `wrong entries of --keep-writes are reported`(entry: String, message: String) throws {
    try expectContains(
      project(first: ":", afterRestart: ":").eddy("simulate \(Self.powerLoss) --keep-writes \(entry)").text,
      message)
  }
}
