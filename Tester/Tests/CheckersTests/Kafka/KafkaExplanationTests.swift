import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

/// The explanations of logs against the replies that they cite.
@Suite(.threaded) struct KafkaExplanationTests {
  enum Mistake: CaseIterable { case twice, reversed, jump, again, swapped, forgotten, hidden, replaced }

  /// Three clients of a log of one key whose node makes a mistake now and then, and a last one that reads it all.
  private func history(_ mistake: Mistake, _ random: inout SeededGenerator) -> History {
    KafkaScript { script in
      var (log, places, hidden) = ([Int](), [0, 0, 0, 0], Set<Int>())
      func poll(_ process: Int, isWrong: Bool) {
        let start =
          places[process] + (isWrong && mistake == .jump ? 2 : isWrong && mistake == .again ? -2 : 0)
        var records = log.enumerated().dropFirst(max(0, start)).filter { !hidden.contains($0.element) }
        places[process] = max(places[process], (records.last?.offset ?? -1) + 1)
        if isWrong, mistake == .reversed { records.reverse() }
        let list = records.map { "[\($0.offset),\($0.element)]" }.joined(separator: ",")
        script.ok(process, "poll", #"[["poll"]]"#, #"[["poll",{"a":[\#(list)]}]]"#)
      }
      for process in 0..<3 { script.assign(process, "a") }
      for record in 100..<130 {
        let (process, isWrong) = (random.below(3), random.chance(0.15))
        guard random.chance(0.6) else {
          poll(process, isWrong: isWrong)
          continue
        }
        log.append(record)
        var offset = log.count - 1
        switch isWrong ? mistake : nil {
        case .twice: log.append(record)
        case .swapped where log.count > 2:
          log.swapAt(offset, offset - 2)
          offset -= 2
        case .forgotten: log.removeLast()
        case .hidden: hidden.insert(record)
        case .replaced: log[offset] = -record
        default: break
        }
        script.send(process, "a", record, at: offset)
      }
      script.assign(3, "a")
      poll(3, isWrong: false)
    }.history
  }

  /// The offsets and records in an operation's reply, in its order.
  private func records(_ entry: Operation) -> [(offset: Int, record: Int)] {
    "\(entry.value ?? .null)".matches(of: /\[(\d+),(-?\d+)\]/).compactMap { match in
      Int(match.1).flatMap { offset in Int(match.2).map { (offset, $0) } }
    }
  }

  /// Whether the cited operations show the anomaly, by its definition.
  private func isProof(_ name: String, _ example: Anomaly.Example, _ history: History) -> Bool {
    let cited = example.operations.map { history[$0] }
    let (wrong, all) = (records(cited[0]), cited.flatMap(records))
    let offsets = wrong.map(\.offset)
    let before = cited.filter { $0.process == cited[0].process && $0.index < cited[0].index }
    let reached = before.filter { $0.function == cited[0].function }.flatMap(records).map(\.offset).max()
    let skipped = example.explanation.matches(of: /offset (\d+), where/).compactMap { Int($0.1) }
    let areSkipped =
      !skipped.isEmpty && skipped.allSatisfy { !offsets.contains($0) && all.map(\.offset).contains($0) }
    let (lowest, highest) = (offsets.min() ?? .max, offsets.max() ?? .min)
    switch name {
    case "int-poll-skip": return areSkipped && skipped.allSatisfy { lowest < $0 && $0 < highest }
    case "poll-skip": return areSkipped && skipped.allSatisfy { reached ?? .max < $0 && $0 < lowest }
    case "nonmonotonic-poll", "nonmonotonic-send": return lowest <= reached ?? .min
    case "int-nonmonotonic-poll": return zip(offsets, offsets.dropFirst()).contains { $0 >= $1 }
    case "duplicate":
      return all.contains { a in all.contains { $0.record == a.record && $0.offset != a.offset } }
    case "inconsistent-offsets":
      return all.contains { a in all.contains { $0.record != a.record && $0.offset == a.offset } }
    case "unwritten-read": return wrong.contains { $0.record < 0 }
    default:
      // A poll that lacks the record, and that has its offset, surrounds it, or follows a place before it.
      guard let sent = cited.first(where: { $0.function == "send" }).flatMap({ records($0).first }) else {
        return false
      }
      let hasAsked =
        lowest <= sent.offset
        || !before.filter { $0.function != "send" }.isEmpty && reached ?? -1 < sent.offset
      return cited[0].function == "poll" && hasAsked && !wrong.contains { $0.record == sent.record }
    }
  }

  @Test(arguments: Mistake.allCases.prefix(1))
  func everyAccountIsShownByWhatItCites(mistake: Mistake) {
    var random = SeededGenerator(seed: 5)
    var count = 0
    for _ in 0..<40 {
      let history = history(mistake, &random)
      for anomaly in KafkaChecker().check(history).anomalies {
        for example in anomaly.examples {
          count += 1
          let text = example.explanation
          expectTrue(isProof(anomaly.name, example, history), "\(anomaly.name): \(text)")
          expectEqual(
            Set(text.matches(of: /operation (\d+)/).compactMap { Int($0.1) }), Set(example.operations),
            "\(text)")
          let seen = example.operations.flatMap { records(history[$0]) }
          for pair in text.matches(of: /offset (\d+) \(record (-?\d+)\)/) {
            expectAny(seen, "\(text)") { $0.offset == Int(pair.1) && $0.record == Int(pair.2) }
          }
          // The page would take it for a message of the network.
          #expect(!text.contains(/message \d/), "\(text)")
        }
      }
    }
    expectAtLeast(count, 10)
  }

  @Test func aRecordWithTwoOffsetsIsADuplicateAndNoMore() {
    let script = KafkaScript {
      $0.send(0, "a", 1, at: 0)
      $0.send(0, "a", 2, at: 2)
      $0.poll(1, "a", (0, 1), (1, 1), (2, 2))
    }
    expectEqual(KafkaChecker().check(script.history).names, ["duplicate"])
  }

  @Test func aPollOutOfOrderSkipsNothingThatItReturned() {
    let script = KafkaScript {
      for record in 0...3 { $0.send(0, "a", record, at: record) }
      $0.poll(1, "a", (0, 0), (2, 2), (1, 1))
      $0.poll(1, "a", (3, 3))
    }
    expectEqual(KafkaChecker().check(script.history).names, ["int-nonmonotonic-poll"])
  }

  static var recordAsString: CheckResult {
    let script = KafkaScript {
      $0.send(0, "a", 1, at: 0)
      $0.ok(1, "poll", #"[["poll"]]"#, #"[["poll",{"a":[[0,"1"]]}]]"#)
    }
    return KafkaChecker().check(script.history)
  }

  @Test func aRecordThatComesBackAsAStringWasNeverSent() {
    let result = Self.recordAsString
    expectEqual(result.names.first, "unwritten-read")
    expectEqual(result.anomalies.first?.operations, [3])
  }
}
