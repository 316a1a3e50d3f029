import Expectations
import Skipping
import TestThreads
import Testing

/// A sentence about a rerun is true of the replay command with the flags that it cites.
@Suite(.threaded, .needsNamespaces) struct RerunSentenceTests {
  /// Returns the explanation, after running the command of each sentence.
  func check(_ project: ProjectFolder, _ arguments: String, sentences count: Int) throws -> String {
    let text = try project.eddy("simulate \(arguments) --seed 1").text
    let replay = try require(text.firstMatch(of: /\nreplay: \S+ (.*)/), "\(text)").1
    let sentences = text.matches(of: /\n(.*) \(`(--.*)`\)/)
    expectEqual(sentences.count, count, "\(text)")
    for sentence in sentences {
      let rerun = try project.eddy("\(replay) \(sentence.2) --no-reruns")
      // A project that has no test commands checks nothing without its fault.
      let codes: [Int32] = sentence.1.contains("disappears") ? [0, 2] : [1]
      expectContains(codes, rerun.code, "\(sentence.0)\n\(rerun.text)")
    }
    return text
  }

  /// `app` runs one command at 1 s, and fails after a restart unless the other succeeds. `cache` never syncs.
  func project(first: String, afterRestart: String) throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        cache: {command: [sh, -c, 'sleep 1; echo 1 > /c/a; sleep 99'], volumes: [/c]}
        app: {command: [sh, /p/script], volumes: ['.:/p:ro', 'data:/data']}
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

  @Test func `the file that a rerun must keep is accused`() throws {
    let project = try project(
      first: "seq 9 > busy; mkdir d; echo 1 > d/new; mv d/new 'd/a b'", afterRestart: "[ -s 'd/a b' ]")
    let text = try check(project, Self.powerLoss, sentences: 2)
    expectContains(text, "\nCause: app did not fsync `/data/d/a b`")
    try expectLacks(project.eddy("simulate \(Self.powerLoss) --no-reruns").text, "did not fsync")
  }

  @Test(arguments: [
    ("db", "there is no node or service db"), ("app@0", "must be all"), ("app:", "must be all"),
    ("app:typo", "kept nothing of typo"), ("app@2", "app had only 1 power loss"),
  ])
  func `wrong entries of --keep-writes are reported`(entry: String, message: String) throws {
    try expectContains(
      project(first: ":", afterRestart: ":").eddy("simulate \(Self.powerLoss) --keep-writes \(entry)").text,
      message)
  }
}
