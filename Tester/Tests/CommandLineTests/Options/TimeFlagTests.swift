import ArgumentParser
import EddyRun
import TesterSupport
import Testing

@testable import EddyCommandLine
@testable import EddyEngine

@Suite(.threaded) struct TimeFlagTests {
  @Test func everyTimeOfAPlanTakesUnits() throws {
    for option in PlanOption.all where ["seconds", "ms"].contains(option.valueName) {
      let plan = try SimulationPlan([option.name: "1s100ms"])
      let expected: String = option.valueName == "ms" ? "1100" : "1.1"
      expectEqual(option.text(plan), expected, "\(option.name)")
    }
  }

  @Test(arguments: [
    ("--time-limit", "1m30s", "90"), ("--time-limit", "1.1h", "3960"), ("--latency", "500us", "0.5"),
    ("--clock-skew", "1.001s", "1001"), ("--delay", "7:2s", "7:2000"), ("--step-timeout", "2m", "120"),
    ("--fault", "kill k8s 1s..2500ms", "kill k8s 1..2.5"),
    ("--fault", "late 10% 100ms..1s", "late 10% 0.1..1"),
    ("--fault", "\n\tkill a 1..2\r\n\n  pause b 3..4;\n", "kill a 1..2; pause b 3..4"),
    ("--fault", "kill a at 1,\n  restart at 2", "kill a 1..2"),
    ("--exec", "1m:db:sleep 1s", "60:db:sleep 1s"), ("--concurrency", "3n", "3n"), ("--latency", "3x", "3x"),
    ("--date", "1970-01-02", "86400"),
  ])
  func aCommandLineHasBareNumbers(flag: String, typed: String, bare: String) {
    expectEqual(CanonicalArguments.of([flag, typed, "--", flag, typed]), [flag, bare, "--", flag, typed])
    expectEqual(CanonicalArguments.of(["\(flag)=\(typed)"]), ["\(flag)=\(bare)"])
  }

  @Test func jobsHaveOneSpelling() {
    let words: [String] = CanonicalArguments.of(["-j4", "-j", "4", "-j=4", "-junit", "--", "-j4"])
    expectEqual(words, ["--jobs", "4", "--jobs", "4", "--jobs=4", "-junit", "--", "-j4"])
  }

  @Test(arguments: [
    ("clock-skew", "1500us"), ("time-limit", "1.5ns"), ("time-limit", "1m30"), ("time-limit", "-1s"),
    ("latency", "1h"), ("rate", "5s"), ("fault", "kill n1 1s..900ms"), ("fault", "\n"),
  ])
  func aTimeThatDoesNotFitIsRejected(name: String, text: String) {
    #expect(throws: OptionError.self) { _ = try SimulationPlan([name: text]) }
  }

  @Test func shardsHaveOneSpelling() {
    let words: [String] = CanonicalArguments.of([
      "simulate", "--shard", "1/2", "--shard=1/2", "--", "--shard",
    ])
    expectEqual(words, ["simulate", "--part", "1/2", "--part=1/2", "--", "--shard"])
  }

  @Test func aDateHasSeveralForms() {
    let dates: [(String, Int?)] = [
      ("86400", 86400), ("2028-02-29", 1_835_395_200), ("1970-01-02 00:01 UTC", 86460),
      ("1970-01-02T00:00:05Z", 86405),
      ("1970-01-02T01:00+01:00", 86400), ("2027-02-29", nil), ("2027-13-01", nil), ("1/2/2027", nil),
      ("", nil),
    ]
    for (text, seconds) in dates { expectEqual(try? FlagValue.date(text), seconds, "\(text)") }
  }

  @Test func otherFlagsTakeUnits() throws {
    try expectEqual(FlagValue.duration("10m"), Duration.seconds(600))
    try expectEqual(RunTime("1m1.5s").range, RunTime("61.5").range)
    #expect(throws: ValidationError.self) { try FlagValue.wholeTime("1500ms", of: .seconds(1)) }
  }
}
