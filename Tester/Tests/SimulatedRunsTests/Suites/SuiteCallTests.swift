import EddyHistory
import EddyTraffic
import EddyWire
import TesterSupport
import Testing

@testable import EddyRunner

@Suite(.threaded) struct SuiteCallTests {
  private func calls(_ body: (Traffic, Traffic.Link) -> Void) -> [SuiteCall] {
    let traffic = Traffic()
    traffic.pass(.test) { body(traffic, traffic.connect("tests", "api")) }
    return traffic.run.tests[0].calls
  }

  @Test func chunksAndInterimAnswersDoNotMatter() throws {
    let head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
    let found: [SuiteCall] = calls { traffic, link in
      traffic.exchange(on: link, "GET /v1/a/17?b HTTP/1.1\r\n\r\n", head, "1\r\nx\r\n1\r\ny\r\n", "0\r\n\r\n")
      traffic.exchange(on: link, "PUT /a HTTP/1.1\r\n\r\n", "HTTP/1.1 100 Continue\r\n\r\n")
      traffic.exchange(on: link, "body", head, "2\r\nxy\r\n0\r\n\r\n")
      traffic.exchange(on: link, "GET / HTTP/1.1\r\n\r\n", head, "2\r\nx")
    }
    try requireEqual(found.map(\.label), ["GET /v1/a/:id", "PUT /a", "GET /"])
    expectEqual(found.map(\.error), [nil, nil, "half an answer"])
    expectEqual(found[0].answer, found[1].answer)
  }

  @Test func aTransactionIsNamedAfterItsChange() {
    let found: [SuiteCall] = calls { traffic, link in
      let parse: String = Traffic.postgreSQL(
        "Ps\0-- delete\nINSERT INTO \"public\".\"orders\"(a) VALUES ($1)\0")
      let lock: String = Traffic.postgreSQL("QSELECT 'insert' FROM stock FOR UPDATE\0")
      let bind: String = Traffic.postgreSQL("B\0s\0", "E\0", "S")
      traffic.exchange(on: link, "\0\0\0\t\0\u{3}\0\0\0", Traffic.postgreSQL("ZI"))
      traffic.exchange(on: link, parse, Traffic.postgreSQL("1", "ZI"))
      traffic.exchange(on: link, lock, Traffic.postgreSQL("CSELECT 1\0", "ZT"))
      traffic.exchange(on: link, bind, Traffic.postgreSQL("CINSERT 0 1\0", "ZT"))
      traffic.exchange(on: link, Traffic.postgreSQL("Qcommit\0"), Traffic.postgreSQL("CCOMMIT\0", "ZI"))
      traffic.exchange(on: link, bind, Traffic.postgreSQL("2", "ESERROR\0VERROR\0C23505\0", "ZI"))
    }
    let insert = "INSERT orders"
    let effects: [SuiteCall.Effect] = [.setup, .setup, .read, .tentative, .change, .change]
    expectEqual(found.map(\.label), ["handshake", insert, "SELECT stock", insert, "COMMIT", insert])
    expectEqual(found.map(\.effect), effects)
    expectEqual(Set(found.map(\.subject)), [insert])
    expectEqual(found.compactMap(\.error), ["SQLSTATE 23505"])
  }

  @Test func anUnusedConnectionShiftsNoCall() {
    let found: [SuiteCall] = calls { traffic, link in
      traffic.http("PUT /a")
      traffic.segment("end", on: link)
    }
    expectEqual(found.first?.label, "PUT /a")
  }

  @Test func aValueOfRedisIsNoError() {
    let found: [SuiteCall] = calls { traffic, link in
      traffic.exchange(on: link, "*2\r\n$3\r\nget\r\n$1\r\na\r\n", "$2\r\n-1\r\n")
      traffic.exchange(on: link, "*1\r\n$4\r\nPING\r\n*2\r\n$3\r\nDEL\r\n$1\r\na\r\n", "+PONG\r\n-OOM no\r\n")
    }
    expectEqual(found.map(\.label), ["GET", "DEL"])
    expectEqual(found.map(\.error), [nil, "-OOM"])
  }

  @Test func idlePollsAreOneFaultButWorkIsATarget() {
    let traffic = Traffic()
    traffic.pass(.test) {
      for _ in 0..<20 { traffic.redis("RPOP jobs", "$-1", from: "worker") }
      traffic.http("POST /jobs", 202)
      traffic.http("GET /jobs") { traffic.redis("RPOP jobs", "$1\r\nx", from: "worker") }
    }
    traffic.redis("RPOP jobs", "$-1", from: "worker")
    traffic.pass(.recovery) {}
    let endpoints: [String] = traffic.baseline.faults.filter {
      !$0.isOutage && $0.peer == nil && $0.cut ?? .reset == .reset
    }.map(
      \.endpoint)
    let work: [String] = Array(repeating: "POST /jobs", count: 5)
    expectEqual(endpoints, work + [""])
  }

  @Test func deferredWorkHasOneNameAndAMockIsNotKilled() {
    let traffic = Traffic()
    traffic.pass(.test) {
      traffic.http("POST /jobs", 202)
      traffic.redis("SET a b", to: "mock")
    }
    let faults: [SuiteFault] = traffic.baseline.faults
    let names: [String] = faults.dropFirst().map { "\($0.link) \($0.subject)" }
    let victims: [String] = faults.dropFirst().filter { $0.cut == nil }.map(\.service)
    expectEqual(faults.first?.kind, .outage("mock", isPartition: true))
    expectEqual(Set(names), ["api>mock SET"])
    expectEqual(victims, ["api", "api"])
  }

  @Test func aPartitionThatNoCallWouldCrossIsLeftOut() {
    let traffic = Traffic()
    traffic.redis("PING", to: "mock")
    traffic.pass(.test) {
      traffic.wait(25)
      traffic.http("PUT /a") { traffic.redis("SET a b", to: "mock") }
    }
    let kinds: [SuiteFault.Kind] = traffic.baseline.faults.map(\.kind)
    expectContains(kinds, .cut(.reset))
    expectLacks(kinds, .outage("mock", isPartition: true))
  }

  @Test func aLargeSuiteTriesEachEndpointWhereItIsChecked() throws {
    let traffic = Traffic()
    traffic.pass(.test) {
      for round in 0..<20 {
        for name in "abcdefghijklmno" {
          traffic.http("PUT /\(name)/\(round)") { traffic.redis("SET \(name) x") }
          if round == 7 { traffic.http("GET /\(name)/7") { traffic.redis("GET \(name)") } }
        }
      }
    }
    let baseline: SuiteBaseline = traffic.baseline
    let paths: [String] = baseline.faults.filter { $0.cut == .reset }.prefix(15).map {
      baseline.calls[$0.owner ?? 0].resource
    }
    let checked: [String] = "abcdefghijklmno".map { "/\($0)/7" }
    expectEqual(paths, checked)
    let seeds: [Int] = baseline.defaultSeeds
    expectEqual(seeds, Array(1...80))
    expectContains(baseline.omissions { seeds.contains(Int($0)) } ?? "", "--seeds 81..141,1852..")
    expectEqual(baseline.omissions { _ in true }, nil)
  }
}
