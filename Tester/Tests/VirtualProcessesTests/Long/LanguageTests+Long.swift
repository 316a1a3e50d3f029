import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

@testable import VirtualProcessesTests

extension ProgramTests.LanguageTests {
  @Suite(.long) struct Long {
    private let suite = ProgramTests.LanguageTests()

    @Test(arguments: all.dropFirst()) func theSameSeedGivesTheSameRun(_ language: Language) throws {
      try suite.theSameSeedGivesTheSameRun(language)
    }

    @Test(arguments: all) func anotherSeedGivesAnotherRun(_ language: Language) throws {
      guard language.isInstalled else {
        return try skip("\(language.program) is not installed or not built")
      }
      let echoes = [
        try suite.run(language, "echo", seed: 1), try suite.run(language, "echo", seed: 2, order: .random),
      ]
      expectEach(echoes) { $0.results.validity == .valid }
      expectNotEqual(echoes[0].digest, echoes[1].digest)
    }
  }
}
