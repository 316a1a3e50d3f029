import EddyNetwork
import EddyNode
import EddyRecords
import EddyTiming
import TestSupport
import Testing

@Suite(.threaded) struct MessageRecordTests {
  private var network = Network(
    nodes: 2, latency: Latency(mean: 10), random: SeededGenerator(seed: 1))

  private static func at(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  private mutating func send(_ line: String, at now: Instant) throws {
    network.send(Array(line.utf8), from: .node(0), to: .node(1), at: now)
  }

  private mutating func deliverAll(at now: Instant) {
    while network.deliver(at: now) != nil {}
  }

  private var records: [MessageRecord] { Array(network.journal.records(since: Self.at(100))) }

  private static let hello = #"{"src":"n0","dest":"n1","body":{"type":"hello"}}"#

  @Test mutating func aDeliveryIsRecordedWithBothTimes() throws {
    try send(Self.hello, at: Self.at(95))
    deliverAll(at: Self.at(105))
    let record = try require(records.first)
    expectEqual(record.sent, Instant(nanoseconds: -5_000_000), "before operations began")
    expectEqual(record.received, [Self.at(5)])
    expectEmpty(record.dropped)
    #expect((record.source, record.destination, record.type) == ("n0", "n1", "hello"))
    expectEqual(record.line, Array(Self.hello.utf8))
  }

  @Test mutating func aMessageUnderWayIsNeitherReceivedNorDropped() throws {
    try send(Self.hello, at: Self.at(100))
    expectEmpty(records[0].received)
    expectEmpty(records[0].dropped)
  }

  @Test mutating func aDuplicateIsReceivedTwice() throws {
    network.duplication = 1
    try send(Self.hello, at: Self.at(100))
    deliverAll(at: Self.at(110))
    expectEqual(records[0].received, [Self.at(10), Self.at(10)])
  }

  @Test mutating func aDropIsRecordedWithItsReason() throws {
    network.loss = 1
    try send(Self.hello, at: Self.at(100))
    network.loss = 0
    network.partition = Partition(components: [[0], [1]], nodes: 2)
    try send(Self.hello, at: Self.at(101))
    deliverAll(at: Self.at(111))
    expectEqual(records.map { $0.dropped.map(\.reason) }, [[.loss], [.partition]])
    expectEqual(records.map { $0.dropped.map(\.time) }, [[Self.at(0)], [Self.at(11)]])
    expectNone(records) { !$0.received.isEmpty }
  }

  @Test mutating func recordsReadBackAsTheyWereWritten() throws {
    network.duplication = 0.5
    network.loss = 0.2
    for step in 0..<200 {
      network.partition = Partition(components: step % 3 == 0 ? [[0], [1]] : [[0, 1]], nodes: 2)
      // Spaces and escapes are kept.
      try send(
        #"{"src":"n0", "dest":"n1","body":{"type":"hello","n":\#(step),"text":"\u0041"}}"#, at: Self.at(step))
      deliverAll(at: Self.at(step))
    }
    var writer = JSONWriter()
    for (index, record) in records.enumerated() {
      var record = record
      record.isFromOldState = index % 2 == 0
      writer.removeAll()
      writer.value(record)
      try expectEqual(MessageRecord(parsing: writer.bytes), record)
    }
    expectEqual(records.count, 200)
    expectEqual(Set(records.flatMap(\.dropped).map(\.reason)), [.loss, .partition])
    expectAny(records) { $0.received.count == 2 }
  }

  @Test(arguments: [
    "", "{}", #"{"id":1,"sent":2,"received":[3]}"#,
    #"{"id":1,"sent":2,"received":[3],"message":{"src":"a"}}"#,
    #"{"id":1,"sent":2,"received":[3],"dropped":[4],"message":{"src":"a","dest":"b","body":{"type":"t"}}}"#,
  ])
  func whatIsNoRecordIsAnError(line: String) {
    #expect(throws: (any Error).self) { try MessageRecord(parsing: Array(line.utf8)) }
  }
}
