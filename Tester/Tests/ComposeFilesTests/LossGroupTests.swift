import EddyComposeFiles
import EddyServices
import TesterSupport
import Testing

/// `may_lose` of `x-eddy`.
@Suite(.threaded) struct LossGroupTests {
  private func project(_ entries: String, key: String = "may_lose") throws -> ProjectFolder {
    let project = try ProjectFolder(
      """
      x-eddy: {\(key): \(entries)}
      services:
        a: {command: run, depends_on: {job: {condition: service_completed_successfully}}}
        b: {command: run}
        db: {command: run, scale: 3}
        job: {command: run}
        extra: {command: run, profiles: [extra]}
        omitted: {command: run}
        exempt: {command: run, labels: {com.antithesis.exclude_from_faults: all}}
        client: {command: run}
      """)
    (project.file.run, project.file.omittedServices) = ("client: true", ["omitted"])
    return project
  }

  @Test func aScaledServiceStandsForItsReplicas() throws {
    try expectEqual(
      project("[{any: 1, of: [a, b]}, {any: 2, of: db}]").read().lossGroups,
      [LossGroup(any: 1, of: ["a", "b"]), LossGroup(any: 2, of: ["db-1", "db-2", "db-3"])])
  }

  @Test(arguments: [
    ("true", "may_lose must be a list"), ("[a, b]", "must be a map like {any: 1"),
    ("[{of: [a]}]", "missing the required key any"), ("[{any: 0, of: [a]}]", "a positive integer"),
    ("[{any: 1, off: [a]}]", "did you mean of?"), ("[{any: 1, of: {a: b}}]", "must be a list"),
    ("[{any: 1, of: [dbb]}]", "did you mean db?"), ("[{any: 4, of: [db]}]", "cannot lose 4 of 3 services"),
    ("[{any: 1, of: []}]", "cannot lose 1 of"), ("[{any: 1, of: [client]}]", "the test runs in it"),
    ("[{any: 1, of: [job]}]", "setup job"), ("[{any: 1, of: db}, {any: 1, of: db-2}]", "lists db-2 twice"),
  ])
  func badEntriesAreRejected(entries: String, message: String) throws {
    try expectContains(project(entries).refusal, message)
  }

  @Test func aMisspelledOrMisplacedKeyIsRejected() throws {
    try expectContains(project("[]", key: "may-loose").refusal, "did you mean may_lose?")
    try expectContains(ProjectFolder(service: "x-eddy: {may_lose: true}").refusal, "top-level")
  }

  @Test(arguments: [
    ("extra", "starts without", 0), ("omitted", "starts without", 0), ("exempt", "no effect on", 1),
  ])
  func whatCannotBeLostGetsAWarning(name: String, words: String, groups: Int) throws {
    let project = try project("[{any: 1, of: [a, \(name)]}]")
    try expectEqual(project.read().lossGroups.count, groups)
    try expectContains(project.warnings().joined(), "\(words) \(name)")
  }
}
