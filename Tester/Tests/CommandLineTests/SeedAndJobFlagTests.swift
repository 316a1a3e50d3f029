import ArgumentParser
import EddySweeps
import TesterSupport
import Testing

@testable import EddyCommandLine
@testable import EddyEngine

@Suite(.threaded) struct SeedAndJobFlagTests {
  @Test(arguments: [
    ("900..1,500", "900..1500"), ("1..1,000", "1..1000"), ("7, 1 042", "1042"),
    ("1,000..2,500,000", "1000..2500000"),
  ])
  func aThousandsSeparatorIsRejected(text: String, suggestion: String) {
    let error = #expect(throws: ValidationError.self) { try SeedList.argument(text) }
    expectSuffix(error?.message, "as in \(suggestion)")
  }

  @Test(arguments: ["1,0", "7,500", "001,002"])
  func aListIsNoNumberWithThousands(text: String) throws {
    try expectEqual(SeedList.argument(text).seeds.count, 2)
  }

  @Test(arguments: [
    ("1..1,500", true), ("1..2,500", true), ("500,1..2", false), ("1..9,200..300", false),
    ("1..1000,500", false),
  ])
  func aRangeThatMayHaveThousandsGetsAWarning(text: String, isAmbiguous: Bool) throws {
    let warns = try SeedList.argument(text).warning != nil
    expectEqual(warns, isAmbiguous)
  }

  @Test(.needsPtrace) func aChallengePassesOnItsEnvironmentAndJobs() throws {
    let flags = ["--bin", "/no/such/node", "--env", "A=b", "--jobs", "1"]
    let text = try eddy(["challenge", "1", "--simulate", "--verbose"] + flags).text
    expectContains(text, "--until-failure --jobs 1")
    expectContains(text, "A=b")
    try expectContains(eddy(["challenge", "raft-1", "--list"] + flags).text, "A=b")
    try expectContains(eddy(["challenge", "1"] + flags).text, "--jobs requires --simulate")
  }
}
