import EddyComposeFiles
import EddyServices
import Foundation
import TesterSupport
import Testing

@testable import ComposeFilesTests

extension TextTests {
  @Suite(.long) struct Long {
    @Test func whatMultipliesItselfIsRefused() throws {
      func lines(_ line: (Int) -> String) -> String { (1...60).map(line).joined(separator: "\n") }
      let aliases = "x-0: &a0 x\n" + lines { "x-\($0): &a\($0) [*a\($0 - 1), *a\($0 - 1), *a\($0 - 1)]" }
      try expectContains(ProjectFolder(aliases).refusal, "exceeds 16 MiB")
      let chain = "x-0: &a0 x\n" + lines { "x-\($0): &a\($0) [*a\($0 - 1)]" }
      try expectContains(
        ProjectFolder("x: " + String(repeating: "[", count: 100_000)).refusal, "more than 32 levels deep")
      try expectContains(ProjectFolder(chain).refusal, "more than 32 levels deep")
      try expectContains(
        ProjectFolder("", [".env": "A=x\n" + lines { _ in "A=$A$A" }]).refusal, "exceeds 16 MiB")
      let large = try ProjectFolder(String(repeating: "#", count: 1 << 20 + 1))
      expectEqual(large.refusal, "cannot read compose.yaml: the file is larger than 1 MiB")
    }
  }
}
