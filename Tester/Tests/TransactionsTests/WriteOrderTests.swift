import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// Transactions over registers whose anomalies depend on the order of blind writes.
@Suite(.threaded) struct WriteOrderTests {
  /// Five overlapping transactions whose reads return a recent version, so that few anomalies are obvious.
  func transactions(_ random: inout SeededGenerator) -> [Txn] {
    var written: [Character: Int] = [:]
    return (0..<5).map { number in
      let steps = Array("xyz").shuffled(using: &random).prefix(2).map { key -> String in
        guard random.chance(0.5) else {
          written[key, default: 0] += 1
          return "w\(key)\(written[key]!)"
        }
        let version = written[key, default: 0] - (random.chance(0.35) ? 1 : 0)
        return "r\(key)\(version > 0 ? "\(version)" : "_")"
      }
      // No two times are equal.
      let start = 10 * random.below(number + 2) + number
      return txn(steps.joined(separator: " "), start...(10 * (number + 1 + random.below(3)) + 5 + number))
    }
  }

  @Test(arguments: [0, 1_000]) func aStaleReadOfAnOverwrittenValueIsFoundInAHistoryOfAnyLength(padding: Int) {
    func others(from start: Int) -> [Txn] {
      (start..<start + padding / 2).map { txn("wz\($0 + 1)", (100 * $0)...(100 * $0 + 1)) }
    }
    let now = 100 * (padding / 2)
    let stale = [
      txn("wx1 wy1", now...now + 5), txn("ry1 wx2", now + 1...now + 6), txn("rx1", now + 10...now + 11),
    ]
    let transactions = others(from: 0) + stale + others(from: padding / 2 + 1)
    let result = check([.strictSerializable], transactions)
    expectEqual(result.names, ["G-single-item-realtime"])
    expectEqual(result.anomalies.first?.operations.sorted(), [2, 3, 5].map { $0 + padding })
    expectEqual(check([.serializable], transactions).validity, .valid)
  }

  /// No order of the writes serializes these eight transactions, which are far apart.
  @Test(arguments: [10, 100]) func aViolationThatNeedsGuessesIsShrunk(padding: Int) {
    let core = [
      "wx1 wa1", "wx2 wb1", "wy1 wc1", "wy2 wd1", "rx1 rc1 rd1", "rx2 rc1 rd1", "ry1 ra1 rb1", "ry2 ra1 rb1",
    ]
    let transactions = core.enumerated().flatMap { index, steps in
      let first = index * padding
      let others = (first + 1...first + padding).map {
        txn("rp\($0 == 1 ? "_" : "\($0 - 1)") wp\($0)", (10 * $0)...(10 * $0 + 1))
      }
      return [txn(steps, (10 * first + 2)...(10 * first + 3))] + others
    }
    let result = check([.serializable], transactions)
    expectEqual(result.validity, .invalid)
    expectEqual(result.anomalies.first?.operations.count, 8)
  }

  @Test func theFindingOfARepeatedValueListsTheTransactions() {
    let stale = [txn("wx1", 0...1), txn("wx1", 2...3), txn("wx2", 4...5), txn("rx1", 6...7)]
    expectEqual(check([.serializable], stale).validity, .valid)
    let result = check([.strictSerializable], stale)
    expectContains(
      result.anomalies.first?.explanation ?? "", "No order of these 4 transactions explains their reads.")
    expectEqual(result.anomalies.first?.operations.sorted(), [1, 3, 5, 7])
  }

  @Test func aFracturedReadOfLongTransactionsIsFound() {
    let keys = (0..<100).map { String(UnicodeScalar(0x4E00 + $0)!) }
    let load = txn(keys.map { "w\($0)1" }.joined(separator: " "))
    let reads = keys.dropLast().map { "r\($0)1" } + ["r\(keys[99])_"]
    expectEqual(check([.readAtomic], [load, txn(reads.joined(separator: " "))]).validity, .invalid)
  }

  @Test func causalCeroneSaysThatItIgnoresClients() {
    let missed = [txn("wx1", 0...1, by: 1), txn("rx_", 2...3, by: 1), txn("rx1", 4...5, by: 2)]
    expectContains(check([.causalCerone], missed).note?.text ?? "", "The model causal checks that too.")
    expectEqual(check([.causal], missed).names, ["missed-own-write"])
  }

  @Test func aTransactionMayRestoreAValueThatItHasOverwritten() {
    let restoring = txn("wx2 rx2 wx1 wx2", 0...1)
    expectEqual(check([.serializable], [restoring, txn("rx2", 2...3)]).validity, .valid)
    expectEqual(check([.serializable], [restoring, txn("rx1", 2...3)]).validity, .invalid)
  }
}
