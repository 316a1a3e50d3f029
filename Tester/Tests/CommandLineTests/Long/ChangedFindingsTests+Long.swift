import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ChangedFindingsTests {
  @Suite(.long) struct Long {
    private let suite = ChangedFindingsTests()

    @Test(
      .needsNamespaces,
      arguments: [
        ("echo '# edited' >> test/anytime_a", "./test/anytime_a"),
        ("echo changed > lib/helper", "./lib"),
      ]) func findingsOfAnEarlierProjectAreNotReused(change: String, input: String) throws
    {
      try suite.findingsOfAnEarlierProjectAreNotReused(change: change, input: input)
    }

    @Test(
      .needsNamespaces,
      arguments: [("--bin ./node.py --check none", "lib/core.py"), ("compose.yaml", "bin/server")])
    func importedPackagesAndInstalledProgramsCount(target: String, changed: String) throws {
      let project = try ProjectFolder(services: "client: {command: server}")
      try project.write("bin/server", "#!/bin/sh\n")
      try project.write("node.py", "#!/usr/bin/python3\nimport lib.core\n")
      try project.write("lib/core.py", "")
      let sweep = "PATH=$PWD/bin:$PATH eddy simulate \(target) --seeds 1..1 --findings found.jsonl"
      try expectEqual(project.shell("\(sweep) && \(sweep)").code, 0)
      let (code, text) = try project.shell("echo false >> \(changed); \(sweep)")
      expectEqual(code, 254, "\(text)")
      expectContains(text, "before ./\(changed) changed")
    }

    @Test(.needsNamespaces, arguments: ["new old"])
    func aSummaryKeepsTwoVersionsOfAProjectApart(files: String) throws {
      try suite.aSummaryKeepsTwoVersionsOfAProjectApart(files: files)
    }
  }
}
