import TesterSupport
import Testing

/// The verdict comes before the reruns that explain it.
@Suite(.threaded) struct RerunSearchTests {
  /// Built-in nodes without disks lose values when they are killed.
  private func simulate(_ flags: String) throws -> String {
    let run =
      "eddy simulate -w broadcast --no-disk --node-count 1 --time-limit 4 --fault 'pause n0 0..1; kill n0 2..3'"
    return try ProjectFolder(services: "").shell("rm compose.yaml; \(run) --quiet \(flags)").text
  }

  @Test func `the explanation follows the failure, and is the same with any number of jobs`() throws {
    let texts: [String] = try ["--jobs 1", "--jobs 3"].map { try simulate("\($0) | grep -v ^Page:") }
    expectEqual(texts[0], texts[1])
    let parts: [String] = texts[0].split(separator: "\nExplanation of ").map(String.init)
    try requireEqual(parts.count, 2, "\(texts[0])")
    expectContains(parts[0], "FAILED  lost", "\(texts[0])")
    expectLacks(parts[0], "fault 1", "\(texts[0])")
    expectContains(parts[1], "fault 1", "\(texts[0])")
    expectLacks(parts[1], "FAILED", "\(texts[0])")
  }

  @Test func `a flag skips the reruns`() throws {
    let text: String = try simulate("--no-reruns")
    expectContains(text, "\nInvalid: ")
    expectLacks(text, "Explanation of")
  }

  /// Without its kill, the service keeps the rerun busy for a very long time.
  @Test(.needsNamespaces) func `a signal ends only the search`() throws {
    let project = try ProjectFolder(services: "app: {command: [sh, /p/script], volumes: ['.:/p:ro']}")
    try project.write(
      "script", "[ -e /started ] && exit 1; touch /started; sleep 5; while sleep 0.001; do :; done")
    let (code, text) = try project.shell(
      """
      eddy simulate --time-limit 9000 --until app --fault 'kill app 1..2' > out 2>&1 &
      while kill -0 $! && ! grep -qs ^Rerunning out; do sleep 0.05; done
      test -s store/latest/results.json -a -s store/latest/index.html && grep -q ^FAILED out && echo early
      kill $! $!; wait $!; code=$?; cat out; exit $code
      """)
    expectEqual(code, 1, "\(text)")
    expectPrefix(text, "early\n")
    expectContains(text, "the reruns were interrupted by signal 15")
    expectContains(text, "\nPage: ")
  }
}
