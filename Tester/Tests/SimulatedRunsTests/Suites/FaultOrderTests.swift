import EddyCheckers
import EddyHistory
import EddyNetwork
import EddyTraffic
import TesterSupport
import Testing

@testable import EddyRunner

@Suite(.threaded) struct FaultOrderTests {
  /// Each endpoint writes to Redis once.
  private func baseline(_ paths: String, then rest: (Traffic) -> Void = { _ in }) -> SuiteBaseline {
    let traffic = Traffic()
    traffic.pass(.test) {
      for path in paths { traffic.http("PUT /\(path)") { traffic.redis("INCR \(path)") } }
      rest(traffic)
    }
    return traffic.baseline
  }

  private func names(_ seeds: some Sequence<Int>, _ baseline: SuiteBaseline) -> [String] {
    seeds.map { baseline.faults[$0 - 1].name.text }
  }

  @Test func eachNameSelectsItsOwnSeed() throws {
    let baseline = baseline("aba")
    for (index, fault) in baseline.faults.enumerated() {
      expectEqual(baseline.seeds(named: try require(SuiteFaultName(fault.name.text))), [index + 1])
    }
    for text in ["", "outage", "kill db 1..2", "lose-reply a>b SET (3 of 2)"] {
      expectEqual(SuiteFaultName(text), nil)
    }
  }

  @Test(arguments: [
    ("baba", [" (2 of 2)"]), ("ba", [""]), ("b", []), ("aaa", [" (2 of 3)", " (1 of 3)", " (3 of 3)"]),
  ])
  func aNameOutlivesAnEdit(paths: String, positions: [String]) throws {
    let (baseline, call) = (baseline(paths), "lose-reply api>redis INCR for PUT /a")
    let seeds = baseline.seeds(named: try require(SuiteFaultName("\(call) (2 of 2)")))
    expectEqual(names(seeds, baseline), positions.map { call + $0 })
  }

  @Test func aWriteOfEveryRequestLeavesTheFirstSeedsToTheOthers() {
    let baseline = baseline("") { run in
      for path in "abcdefghij" {
        run.http("PUT /\(path)") { for command in ["SET seen now", "INCR \(path)"] { run.redis(command) } }
      }
    }
    let lost = names(baseline.defaultSeeds, baseline).filter { $0.hasPrefix("lose-request") }.prefix(12)
    expectEqual(lost.count { $0.contains("INCR") }, 10)
  }

  @Test func aRollbackComesFirstWhereverItsSeedIs() {
    let baseline = baseline("abcdefghijklmnopqrstuvwxyz") { run in
      run.http("POST /order", 402) { for command in ["INCR a", "DECR a"] { run.redis(command) } }
    }
    let order = baseline.order(nil, suspects: [])
    expectEqual(
      names(order.prefix(2), baseline), ["lose-request api>redis DECR for POST /order", "outage redis"])
    expectGreater(order[0], 60)
    expectEmpty(Set(1...60).subtracting(Set(order)))
    expectEqual(baseline.order([1, 2], suspects: []), [1, 2])
  }

  @Test func aSweepTriesTheFirstSeedsInTheirOrder() {
    let baseline = baseline("abcdefghijklmnopqrstuvwxyz") { run in
      run.http("GET /a") { run.redis("GET a", "+" + String(repeating: "a", count: 40)) }
    }
    let order = baseline.order(nil, suspects: [])
    expectEqual(order, Array(1...80))
    expectEqual(
      [10, 12].map { baseline.faults[order[$0] - 1].name.text.prefix(28) },
      ["close-at-reply api>redis INC", "close-in-reply api>redis GET"])
  }

  @Test func aShortReplyIsCutOnlyOnRequest() {
    let baseline = baseline("a")
    let rest = (1...baseline.faults.count).filter { !baseline.defaultSeeds.contains($0) }
    expectEqual(rest.map { baseline.faults[$0 - 1].cut }, [.closeInside, .resetInside])
  }

  @Test(arguments: [false, true]) func aReplyThatEndsWithFINIsOnlyReset(closes: Bool) {
    let baseline = baseline("") { run in
      run.http("PUT /a") {
        let link = run.connect("api", "mock")
        run.exchange(on: link, "get", "value")
        run.segment("end", on: link, isReply: closes)
      }
    }
    expectEqual(baseline.faults.count { $0.cut?.whole == .close }, closes ? 0 : 3)
  }

  /// `/a` reports an error, `/b` retries, and `/c` swallows it.
  @Test func scoutingSuspectsWhatHidesAnError() {
    let baseline = baseline("abc")
    let (scout, traffic) = (Scout(baseline.faults, client: "tests"), Traffic())
    for (path, code, attempts) in [("a", 409, 1), ("b", 200, 2), ("c", 200, 1)] {
      traffic.http("PUT /\(path)", code) { for _ in 0..<attempts { traffic.redis("INCR a") } }
    }
    var resets: [Int] = []
    repeat {
      let reader = TCPReader([])
      resets.append(
        traffic.messages.compactMap(reader.follow).count { scout.loses($0.call, isRequest: $0.isRequest) })
    } while scout.needsAnotherPass()
    expectEqual(resets, [3, 3])
    expectEqual(scout.suspects.count, 2)
    expectEqual(
      names(baseline.order(nil, suspects: scout.suspects).prefix(3), baseline),
      ["lose-request api>redis INCR for PUT /c", "outage redis", "lose-reply api>redis INCR for PUT /b"])
  }
}
