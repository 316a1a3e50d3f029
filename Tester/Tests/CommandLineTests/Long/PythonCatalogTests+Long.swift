import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension PythonCatalogTests {
  @Suite(.long) struct Long {
    private let suite = PythonCatalogTests()

    @Test func manyOtherFilesChangeNeitherTheListNorTheRun() throws {
      let project = try suite.project()
      let before = try project.eddy("simulate").text.firstMatch(of: /digest: \d+/)?.0
      try project.shell("mkdir .venv data; seq 2100 | xargs -I N touch .venv/N data/N")
      try expectEqual(project.eddy("simulate").text.firstMatch(of: /digest: \d+/)?.0, before)
      let (code, text) = try project.eddy("simulate --seeds 1..1 --require-seen --verbose")
      expectEqual(code, 1, "\(text)")
      #expect(text.contains(/never seen +sometimes.*recovery/), "\(text)")
    }
  }
}
