import Foundation
import TesterSupport
import Testing

/// No default gives a pass for code that was not tested.
@Suite(.threaded) struct DefaultTargetTests {
  private func project() throws -> ProjectFolder {
    try ProjectFolder(services: "client: {command: 'true', volumes: ['.:/app']}")
  }

  @Test(arguments: ["../compose.yaml", "docker-compose.test.yml", "../Compose.YAML"])
  func aNearbyComposeFileIsNamed(path: String) throws {
    let project = try project()
    let (code, text) = try project.shell(
      "mkdir sub; mv compose.yaml sub/x; cd sub; mv x \(path); eddy simulate")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "found \(path),")
    expectContains(text, "add -w lin-kv")
  }

  @Test func theBuiltInNodesAreNamedOnStandardOutput() throws {
    let project = try project()
    let (code, text) = try project.shell(
      """
      set -e; mv compose.yaml composer.yaml
      eddy simulate --time-limit 3 --rate 50 > run; eddy simulate --time-limit 3 --rate 50 --seeds 1..1 > sweep
      grep "^Tested Eddy's built-in" run; grep "^Tested Eddy's built-in" sweep
      mv composer.yaml compose.dev.yaml; eddy replay
      """)
    expectEqual(code, 0, "\(text)")
  }

  @Test(.needsNamespaces, arguments: [""]) func sourcesInStoreAreInput(flags: String) throws {
    let project = try project()
    let sweep: String = "eddy simulate --seeds 1..1 --findings f.jsonl \(flags)"
    let resumed = try project.shell(
      """
      set -e; mkdir store artifact; echo a > store/cart.sh; \(sweep); eddy simulate \(flags)
      cp \(flags.isEmpty ? ".eddy" : "store")/index.html artifact; \(sweep)
      """)
    expectEqual(resumed.code, 0, "\(resumed.text)")
    if flags.isEmpty { try expectEqual(project.text(of: ".eddy/.gitignore"), "*\n") }
    let (code, text) = try project.shell("echo b > store/cart.sh; \(sweep)")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "./store")
  }
}
