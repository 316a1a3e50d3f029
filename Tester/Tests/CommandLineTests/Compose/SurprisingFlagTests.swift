import Foundation
import TesterSupport
import Testing

/// Flags do what they say, or get a warning, and overwrite nothing by mistake.
@Suite(.threaded) struct SurprisingFlagTests {
  func project(_ command: String = "'true'") throws -> ProjectFolder {
    try ProjectFolder(services: "client: {command: \(command)}")
  }

  @Test(.needsNamespaces, arguments: ["", "--swarm --seeds 1..2", "--node-count 3 --topology line"])
  func aComposeFileInTheWorkingDirectoryIsTested(flags: String) throws {
    let (code, text) = try project("'false'").eddy("simulate \(flags)")
    expectEqual(code, 1, "\(text)")
    expectPrefix(text, "Testing the Compose project sample (compose.yaml): 1 service")
    expectEqual(text.contains("warning: --topology has no effect"), flags.contains("--topology"), "\(text)")
  }

  @Test(
    .needsPtrace,
    arguments: [
      ("simulate -w echo --time-limit 1", "Testing the built-in nodes of echo."),
      ("simulate --bin /bin/true --check none", "Testing /bin/true with --check none."),
      (
        "test -w echo --time-limit 0.1 --rate 100 --init-timeout \(hangLimit)",
        "Testing eddy-node with the workload echo."
      ),
    ]) func theFirstLineSaysWhatIsTested(command: String, line: String) throws
  {
    let (code, text) = try project("'false'").eddy(command)
    expectEqual(code, 0, "\(text)")
    expectPrefix(text, line + "\n")
  }

  @Test(
    .needsNamespaces,
    arguments: [
      ("compose.yaml", "--receivers independent")
    ]) func aFlagWithoutAnEffectGetsAWarning(target: String, flag: String) throws
  {
    let (code, text) = try project().eddy("simulate \(target) \(flag)")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "\(flag.prefix { $0 != " " }) has no effect")
  }

  @Test(arguments: ["compose.yaml", "-w echo --bin /bin/cat"])
  func aFaultThatCannotApplyIsAUsageError(target: String) throws {
    let (code, text) = try project().eddy("simulate \(target) --stalls 900")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "--stalls applies only to built-in nodes")
  }

  @Test(
    .needsNamespaces,
    arguments: [
      ("simulate --junit", "compose.yaml")
    ]) func anOutputFlagLeavesAnotherKindOfFileAlone(command: String, path: String) throws
  {
    let project = try project()
    try project.shell(
      """
      eddy simulate --seeds 1..1 --findings found.jsonl; cp found.jsonl other.jsonl; eddy simulate; mkdir site
      echo '{"name": "app"}' > package.json; echo '<project/>' > pom.xml; echo '<!DOCTYPE html>' > site/index.html
      echo '<phpunit><testsuites/></phpunit>' > phpunit.xml; echo '<svg xmlns="http://www.w3.org/2000/svg"/>' > logo.svg
      """)
    let before = try project.text(of: path)
    let (code, text) = try project.eddy("\(command) \(path)")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "\(path) exists and is not")
    try expectEqual(project.text(of: path), before)
  }

  @Test(arguments: ["simulate --store site", "check latest --output site"])
  func anOutputDirectoryKeepsAnotherIndexPage(command: String) throws {
    let project = try project()
    try project.shell("eddy simulate; mkdir site; echo mine > site/index.html; eddy \(command)")
    try expectEqual(project.text(of: "site/index.html"), "mine\n")
  }

  @Test(.needsNamespaces) func aReportReplacesAnEarlierOneAndSoDoesAUsageError() throws {
    let project = try project()
    for _ in 1...2 { try expectEqual(project.eddy("simulate --junit out.xml --sarif out.sarif").code, 0) }
    try expectEqual(project.eddy("simulate --junit out.xml --sarif=out.sarif --no-such-flag").code, 254)
    for name in ["out.xml", "out.sarif"] { try expectContains(project.text(of: name), "Unknown option") }
  }

  @Test(
    .needsNamespaces,
    arguments: [
      ("open --junit out/other.xml", "other.xml", "<testsuites name=\"pytest\"/>"),
      ("check latest --edn --output out", "history.edn", "{:deps {}}"),
    ]) func aRejectedCommandLeavesTheFilesOfOtherToolsAlone(command: String, name: String, content: String)
    throws
  {
    let project = try project()
    try project.write("out/\(name)", content)
    try expectEqual(project.shell("eddy simulate && eddy \(command)").code, 254)
    try expectEqual(project.text(of: "out/\(name)"), content)
  }

  @Test func checkWarnsOfAModelThatTheWorkloadLacks() throws {
    let (code, text) = try project().shell(
      "eddy simulate -w echo --time-limit 1 && eddy check latest --consistency-models serializable")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "--consistency-models has no effect")
  }

  @Test(.needsPtrace) func theCaseOfAServiceThatDoesNotStartFails() throws {
    let project = try ProjectFolder(
      services: "client: {command: 'false', healthcheck: {test: 'true'}}",
      commands: ["singleton_driver_a": "true"])
    try expectEqual(project.simulate("--junit out.xml").code, 255)
    #expect(try project.text(of: "out.xml").contains(/<testcase name="client"[^>]*><failure/))
  }

  @Test(.needsNamespaces, arguments: ["latest", "sweeps"]) func aProjectMayHaveANameThatTheStoreUses(
    name: String
  ) throws {
    let project = try project()
    let (code, text) = try project.shell("COMPOSE_PROJECT_NAME=\(name) eddy simulate . && eddy check latest")
    expectEqual(code, 0, "\(text)")
    expectLacks(text, "error:")
  }

  @Test(.needsNamespaces) func aQuietRunKeepsItsData() throws {
    let project = try project("[sh, -c, 'touch /made; false']")
    try expectContains(project.eddy("simulate --quiet").text, "\ndata: ")
  }
}
