import EddyTiming
import TestSupport
import Testing

@Suite(.threaded) struct DurationTests {
  /// The standard library's operators are generic, so these calls reach them.
  private func multiply<Factor: BinaryInteger>(_ duration: Duration, _ factor: Factor) -> Duration {
    duration * factor
  }

  private func divide<Divisor: BinaryInteger>(_ duration: Duration, _ divisor: Divisor) -> Duration {
    duration / divisor
  }

  @Test func theArithmeticIsThatOfTheStandardLibrary() {
    var random = SystemRandomNumberGenerator()
    let fixed = [Duration.zero, .seconds(3), .seconds(-100) / 3, .nanoseconds(-1), .seconds(1 << 32)]
    let drawn = (0..<1_000).map { _ -> Duration in
      let seconds =
        Int.random(in: -1 << 32...1 << 32, using: &random) >> Int.random(in: 0...40, using: &random)
      return Duration.seconds(seconds) / Int.random(in: 1...1 << 20, using: &random)
    }
    for duration in fixed + drawn {
      let (seconds, attoseconds) = duration.components
      let nanoseconds = Int(seconds) * 1_000_000_000 + Int(attoseconds) / 1_000_000_000
      #expect(duration.nanoseconds == nanoseconds)
      for integer in [1, 2, -3, 7, 1_000, 123_457] {
        #expect(duration * integer == multiply(duration, integer))
        #expect(duration / integer == divide(duration, integer))
      }
    }
  }
}
