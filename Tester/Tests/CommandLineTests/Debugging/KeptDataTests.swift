import TesterSupport
import Testing

/// A stored run has the files whose content the run has written, and no others.
@Suite(.threaded, .needsNamespaces) struct KeptDataTests {
  /// Runs a script that fails at its end, and returns the paths in `node-data`, one on each line.
  func storedFiles(of project: ProjectFolder, _ script: String, setup: String, eddy: String = "eddy") throws
    -> String
  {
    try project.write("script", "set -e\n\(script)\nexit 7\n")
    let (_, text) = try project.shell(
      "\(setup); \(eddy) simulate --no-reruns --run 'app: sh /script' --seed 1")
    expectContains(text, "exited with code 7")
    expectLacks(text, "could not be copied")
    try expectEqual(project.shell("grep -rl hunter2 store/latest/").text, "")
    return try project.shell("cd store/latest/node-data; find . ! -type d | LC_ALL=C sort").text
  }

  func project(mounting mounts: String) throws -> ProjectFolder {
    try ProjectFolder(services: "app: {command: sleep infinity, volumes: ['./script:/script:ro', \(mounts)]}")
  }

  @Test func `a mounted file is stored only if the run has changed it`() throws {
    let project = try project(mounting: "'./.env:/app/.env', './state:/app/state'")
    let files: String = try storedFiles(
      of: project, "echo 2 > /app/state", setup: "echo hunter2 > .env; echo 1 > state")
    expectEqual(files, "./@shared/mounts/state\n")
  }
}
