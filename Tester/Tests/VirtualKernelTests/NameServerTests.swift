import EddyVirtualKernel
import TesterSupport
import Testing

@Suite(.threaded) struct NameServerTests {
  private var hosts = Hosts(
    names: ["web-1", "web-2"],
    services: [1, 2].map {
      .init(name: "web-\($0)", aliases: ["Web"], qualifiedNames: ["web-\($0).lan"], address: nil)
    })

  init() { for node in 0..<2 { hosts.attach(node, atNewAddress: false) } }

  private func answer(to query: [UInt8], among others: Hosts? = nil, seed: UInt64 = 1) -> [UInt8]? {
    var server = NameServer(seed: seed)
    return server.response(to: query, among: others ?? hosts)?.bytes
  }

  private func query(_ name: String, type: UInt8) -> [UInt8] {
    [0xAB, 0xCD, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]
      + name.split(separator: ".").flatMap { [UInt8($0.count)] + $0.utf8 }
      + [0, 0, type, 0, 1]
  }

  @Test func `a name has the addresses of all replicas, in a seeded order`() {
    let question = query("wEB", type: 1)
    let records: [[UInt8]] = [1, 2].map { (last: UInt8) -> [UInt8] in
      [0xC0, 12, 0, 1, 0, 1, 0, 0, 2, 88, 0, 4, 10, 0, 0, last]
    }
    let start: [UInt8] = [0xAB, 0xCD, 0x81, 0x80, 0, 1, 0, 2, 0, 0, 0, 0] + question[12...]
    let forward: [UInt8] = start + records[0] + records[1]
    let backward: [UInt8] = start + records[1] + records[0]
    let found: [[UInt8]] = (1...20).compactMap { (seed: UInt64) in answer(to: question, seed: seed) }
    expectEqual(Set(found), [forward, backward])
  }

  @Test func `a detached service has no records`() {
    var rest = hosts
    rest.detach(1)
    expectEqual(rest.resolve("WEB"), [0])
    for question in [query("web-2.lan", type: 1), query("2.0.0.10.in-addr.arpa", type: 12)] {
      expectEqual(answer(to: question, among: rest)?[3], 0x83)
    }
  }

  @Test(
    arguments: [
      ("web", 28, 0, 0), ("db", 1, 3, 0), ("web-2.lan", 1, 0, 1), ("2.0.0.10.in-addr.arpa", 12, 0, 1),
    ]
      as [(String, UInt8, UInt8, UInt8)])
  func `only an unknown name is an error`(name: String, type: UInt8, code: UInt8, answers: UInt8) throws {
    let response = try require(answer(to: query(name, type: type)))
    expectEqual(response[3] & 15, code)
    expectEqual(response[7], answers)
  }

  @Test(
    arguments: [
      ("web", 1, false), ("web", 28, false), ("web", 15, false), ("1.0.0.10.in-addr.arpa", 12, false),
      ("web-2", 1, true), ("web-2", 28, true), ("2.0.0.10.in-addr.arpa", 12, true), ("web", 16, true),
      ("example.test", 1, true),
    ] as [(String, UInt8, Bool)])
  func `only a forwarded query times out`(name: String, type: UInt8, isForwarded: Bool) {
    var (server, rest) = (NameServer(seed: 1), hosts)
    server.isUpstreamDown = true
    rest.detach(1)
    let response: NameServer.Response? = server.response(to: query(name, type: type), among: rest)
    expectEqual(response?.timedOutName, isForwarded ? name : nil)
    expectEqual(response?.bytes[3], isForwarded ? 2 : 0x80)
  }

  @Test func `a truncated query is ignored or rejected`() {
    let whole = query("web", type: 1)
    for length in 0..<whole.count {
      expectEqual(answer(to: Array(whole.prefix(length))).map { $0[3] & 15 }, (length < 12 ? nil : 1))
    }
  }
}
