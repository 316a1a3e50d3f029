import Foundation
import TesterSupport
import Testing

/// Python assertions that are never reached are known, or Eddy says that they are not.
@Suite(.threaded, .needsNamespaces) struct PythonCatalogTests {
  /// A project whose lister declares one assertion.
  func project(services: String = "") throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: services
        + "\nclient: {command: [sh, -c, 'od -N8 /dev/urandom'], working_dir: /app, volumes: ['.:/app']}")
    try project.write("main.py", "import antithesis\n")
    try project.write(
      "antithesis/catalog.py",
      #"print('{"antithesis_assert": {"assert_type": "sometimes", "hit": false, "id": "recovery"}}')"#)
    return project
  }

  @Test func anotherServiceListsTheFilesIfTheFirstHasNoPython() throws {
    let project = try project(
      services: "first: {command: /bin/true, environment: {PATH: /nowhere}, volumes: ['.:/site']}")
    let (code, text) = try project.eddy("simulate --seeds 1..1 --require-seen")
    expectEqual(code, 1, "\(text)")
    expectLacks(text, "cannot report unreached")
  }

  @Test func aListerThatFailsIsNamedAndRequireSeenDoesNotPass() throws {
    let project = try project()
    try project.write("antithesis/catalog.py", "raise SystemExit('too old')")
    let single = try project.eddy("simulate")
    expectEqual(single.code, 0, "\(single.text)")
    #expect(single.text.contains(/warning: .*unreached Python assertions.*too old/), "\(single.text)")
    try expectEqual(project.eddy("simulate --seeds 1..1 --require-seen").code, 2)
  }

  @Test(arguments: [#"key = "antithesis_assert""#, "# Builds the images that we import into antithesis."])
  func filesThatDoNotImportTheSDKNeedNoLister(line: String) throws {
    let project = try project()
    try project.shell("rm -r antithesis; echo '\(line)' > main.py")
    let (code, text) = try project.eddy("simulate")
    expectEqual(code, 0, "\(text)")
    expectLacks(text, "warning")
  }
}
