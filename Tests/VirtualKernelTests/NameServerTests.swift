import EddyVirtualKernel
import TestThreads
import Testing

@Suite(.threaded) struct NameServerTests {
  private let server = NameServer(
    Hosts(
      names: ["web-1", "web-2"],
      services: [1, 2].map {
        .init(name: "web-\($0)", aliases: ["Web"], qualifiedNames: ["web-\($0).lan"], address: nil)
      }))

  private func query(_ name: String, type: UInt8) -> [UInt8] {
    [0xAB, 0xCD, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]
      + name.split(separator: ".").flatMap { [UInt8($0.count)] + $0.utf8 }
      + [0, 0, type, 0, 1]
  }

  @Test func `a name has the addresses of all replicas`() {
    let question = query("wEB", type: 1)
    let records = [1, 2].flatMap { (last: UInt8) -> [UInt8] in
      [0xC0, 12, 0, 1, 0, 1, 0, 0, 2, 88, 0, 4, 10, 0, 0, last]
    }
    #expect(
      server.response(to: question) == [0xAB, 0xCD, 0x81, 0x80, 0, 1, 0, 2, 0, 0, 0, 0] + question[12...]
        + records)
  }

  @Test(
    arguments: [
      ("web", 28, 0, 0), ("db", 1, 3, 0), ("web-2.lan", 1, 0, 1), ("2.0.0.10.in-addr.arpa", 12, 0, 1),
    ]
      as [(String, UInt8, UInt8, UInt8)])
  func `only an unknown name is an error`(name: String, type: UInt8, code: UInt8, answers: UInt8) throws {
    let response = try #require(server.response(to: query(name, type: type)))
    #expect(response[3] & 15 == code && response[7] == answers)
  }

  @Test func `a truncated query is ignored or rejected`() {
    let whole = query("web", type: 1)
    for length in 0..<whole.count {
      #expect(server.response(to: Array(whole.prefix(length))).map { $0[3] & 15 } == (length < 12 ? nil : 1))
    }
  }
}
