import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddyStore
import EddyTiming
import Foundation
import TesterSupport
import Testing

@testable import StoreTests

extension HistoryReaderTests {
  /// Puts a number that is near a limit in a number's place.
  private static func replacingANumber(of bytes: [UInt8], _ random: inout SeededGenerator) -> [UInt8] {
    let text = String(decoding: bytes, as: UTF8.self)
    let numbers = text.ranges(of: /[0-9]+/)
    let limits = [
      "9223372036854775807", "-9223372036854775808", "4611686018427387904", "1152921504606846976",
      "-1152921504606846976", "9007199254740993", "99999999999999999999999", "0",
    ]
    var changed = text
    changed.replaceSubrange(numbers[random.below(numbers.count)], with: limits[random.below(limits.count)])
    return Array(changed.utf8)
  }

  @Suite(.long) struct Long {
    private let suite = HistoryReaderTests()

    @Test func aFileWithoutOperationsIsRefusedSoon() throws {
      let error = #expect(throws: StoredRunError.self) { try HistoryReader(paths: ["/dev/zero"]) }
      expectEqual(error?.description, "/dev/zero, line 1: no operation found in 16 MiB of input")
    }

    @Test func noFileWhateverIsInItIsATrap() throws {
      var random = SeededGenerator(seed: 7)
      let seeds = [HistoryReaderTests.edn, HistoryReaderTests.json].map { Array($0.utf8) }
      for _ in 0..<2000 {
        var bytes = seeds[random.below(2)]
        if random.below(4) == 0 { bytes = HistoryReaderTests.replacingANumber(of: bytes, &random) }
        for _ in 0..<random.below(4) {
          let place = random.below(bytes.count)
          switch random.below(3) {
          case 0: bytes[place] = UInt8(random.below(256))
          case 1: bytes.remove(at: place)
          default: bytes.insert(seeds[random.below(2)][random.below(200)], at: place)
          }
        }
        guard let history = try? suite.read(bytes).history else { continue }
        try suite.judge(history)
      }
    }
  }
}
