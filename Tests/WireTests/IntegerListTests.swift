import EddyWire
import TestSupport
import Testing

/// Lists of integers are skipped eight bytes at a time, unless they begin with a negative one.
@Suite(.threaded) struct IntegerListTests {
  private struct Outcome: Equatable {
    var reason: String?
    var offset: Int?
  }

  private func parse(_ text: String) -> Outcome {
    do {
      let list = try RawJSON(parsing: text)
      expectEqual(list.description, text)
      return Outcome()
    } catch {
      return Outcome(reason: error.reason, offset: error.offset)
    }
  }

  @Test(arguments: UInt64(0)..<8)
  func aListIsAcceptedAndRefusedAsElementByElement(seed: UInt64) {
    var random = SeededGenerator(seed: seed)
    var accepted = 0
    for _ in 0..<4_000 {
      var rest = (0..<random.below(12)).map { _ in
        String(random.next() >> (44 + UInt64(random.below(20))))
      }.joined(separator: ",")
      if random.chance(0.7) {
        let place = rest.index(rest.startIndex, offsetBy: random.below(rest.count + 1))
        rest.insert("0123456789,,, -]e.x\u{e9}".randomElement(using: &random) ?? "0", at: place)
      }
      let (fast, plain) = (parse("[1,\(rest)]"), parse("[-1,\(rest)]"))
      expectEqual(fast.reason, plain.reason, "\(rest)")
      expectEqual(fast.offset.map { $0 + 1 }, plain.offset, "\(rest)")
      accepted += fast.reason == nil ? 1 : 0
    }
    expectContains((400..<3_600), accepted)
  }
}
