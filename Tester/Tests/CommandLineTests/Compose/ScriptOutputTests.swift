import TesterSupport
import Testing

/// The lines that docs/reference/verdicts.md promises to scripts. Do not adapt these tests to new output.
@Suite(.threaded, .needsNamespaces) struct ScriptOutputTests {
  @Test(arguments: [
    ("true", "--seed 1", ["Valid", "replay: eddy ", "digest: ", "Page: ", "reproducible: yes"]),
    ("false", "--seed 1", ["Invalid", "replay: eddy ", "digest: ", "Page: ", "reproducible: yes"]),
    ("true", "--fault 'on mkdir in db: kill it for 1'", ["Unknown"]),
    ("false", "--seeds 1..2", ["seed 1: ", "seed 2: ", "2 seeds, 2 failing", "Invalid"]),
  ])
  func `lines keep their beginnings`(command: String, flags: String, prefixes: [String]) throws {
    let project = try ProjectFolder(
      services: """
        db: {command: sleep infinity}
        client: {command: sh -c 'sleep 1; \(command)'}
        """)
    let text: String = try project.eddy("simulate . --until client --no-reruns \(flags) 2>/dev/null").text
    for prefix in prefixes { expectContains("\n" + text, "\n" + prefix) }
  }
}
