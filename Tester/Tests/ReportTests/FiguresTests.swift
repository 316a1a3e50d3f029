import EddyHistory
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct FiguresTests {
  @Test(arguments: [
    (0.0, 0, "0"), (0.5, 0, "1"), (2.375, 2, "2.38"), (0.005, 3, "0.005"), (-1.5, 1, "-1.5"),
    (-0.04, 1, "0.0"),
    (123_456.789, 1, "123456.8"), (1e300, 1, "1e+300"),
  ])
  func decimalsAreFixed(number: Double, decimals: Int, text: String) {
    expectEqual(number.fixed(decimals), text)
  }

  @Test(arguments: [
    (2.50, "2.5"), (3.0, "3"), (-0.001, "0"), (0.125, "0.13"), (1000.0, "1000"), (1.5e20, "1.5e+20"),
  ])
  func zerosAtTheEndAreDropped(number: Double, text: String) { expectEqual(number.short(2), text) }

  @Test(arguments: [(0, "0"), (999, "999"), (1000, "1,000"), (-1_234_567, "-1,234,567")])
  func digitsAreGrouped(number: Int, text: String) { expectEqual(number.grouped, text) }

  @Test(arguments: [
    (0.25, "0.25"), (9999, "9999"), (20_000, "20,000"), (-20_000, "-20,000"), (1e19, "1e+19"),
    (-1e300, "-1e+300"),
  ])
  func anAxisHasRoomForAnyNumber(number: Double, text: String) { expectEqual(number.axisLabel, text) }

  @Test func nounsAgree() {
    expectEqual(1.counted("message"), "1 message")
    expectEqual(2000.counted("message"), "2,000 messages")
  }

  @Test(arguments: [
    (0, "0 ms"), (900, "0.9 µs"), (12_345, "12 µs"), (3_456_000, "3.46 ms"), (34_560_000, "34.6 ms"),
    (345_600_000, "346 ms"), (1_250_000_000, "1.25 s"), (61_000_000_000, "61 s"),
    (999_499, "999 µs"), (999_500, "1 ms"), (999_499_999, "999 ms"), (999_500_000, "1 s"),
    (-999_960, "-1 ms"),
    (-345_600_000, "-346 ms"),
  ])
  func durationsHaveTheUnitThatSuitsThem(nanoseconds: Int, text: String) {
    expectEqual(Duration.nanoseconds(nanoseconds).short, text)
  }

  @Test func timesAreAsFineAsTheyNeedToBe() {
    expectEqual(1204.ms.clock, "1.204 s")
    expectEqual(Instant(nanoseconds: 1_204_031_000).clock, "1.204031 s")
    expectEqual((-5).ms.clock, "-0.005 s")
  }

  @Test func whatIsCutSaysSo() {
    expectEqual("abcdef".shortened(to: 6), "abcdef")
    expectEqual("abcdefg".shortened(to: 6), "abcde…")
    expectEqual("👩‍👩‍👧👩‍👩‍👧👩‍👩‍👧".shortened(to: 2), "👩‍👩‍👧…")
    expectEmpty("".shortened(to: 1))
  }
}
