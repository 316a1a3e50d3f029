import Foundation
import TesterSupport
import Testing

/// The Makefile describes its targets.
@Suite(.threaded) struct MakefileTests {
  @Test func everyTargetIsInTheHelp() throws {
    let makefile = try SourceTree.makefiles()
    let targets = makefile.matches(of: /^\.PHONY: (.+)$/.anchorsMatchLineEndings()).map(\.1)
    expectGreater(targets.count, 10)
    // `runner` is only a prerequisite of other targets.
    expectEqual(targets.filter { $0 != "runner" && !makefile.contains("\n## \($0): ") }, [])
  }

  @Test func aChallengeSaysFirstWhoRunsIt() throws {
    let makefile = try SourceTree.text("Makefile")
    let challenges = makefile.matches(of: /^maelstrom-.+: (.*)$/.anchorsMatchLineEndings()).map(\.1)
    expectAtLeast(challenges.count, 8)
    // A target may be a second name of another.
    expectEqual(challenges.filter { !$0.hasPrefix("runner ") && !$0.hasPrefix("maelstrom-") }, [])
  }
}
