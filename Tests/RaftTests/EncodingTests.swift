// No other import: `Instant` comes with this one.
import EddyRaft
import TestSupport
import Testing

/// Messages and records as bytes.
@Suite(.threaded) struct EncodingTests {
  private static let batch = Batch(origin: 2, session: 300, first: 301, commands: [[0xFF, 0], []])
  private static let place = Position(term: 1, index: 1)

  private static var report: RaftMessage {
    var report = RaftMessage.Report(
      outcome: .differs(at: 9, hint: place), echo: 5, stamp: 6, batch: batch, isComplete: false, read: 7,
      isActive: true, isLearner: false)
    report.hasMoreCommands = true
    var message = RaftMessage(term: 3, .report(report))
    message.route = .init(origin: 2, destination: 0)
    message.hearing = .through(1)
    return message
  }

  /// Stored disks and nodes of other versions rely on these bytes.
  private static let messages: [(RaftMessage, [UInt8])] = [
    (
      RaftMessage(
        term: 3,
        .append(
          .init(
            previous: .zero, entries: [Entry(term: 1), Entry(term: 3, batch: batch)], commit: 2, stamp: 128,
            confirmedRead: nil, isQuiet: true))),
      [1, 1, 0, 0, 2, 1, 0, 3, 1, 2, 172, 2, 173, 2, 2, 2, 255, 0, 0, 2, 128, 1, 0, 0, 1, 3, 0, 0]
    ),
    (
      report,
      [1, 2, 2, 9, 1, 1, 5, 6, 1, 2, 172, 2, 173, 2, 2, 2, 255, 0, 0, 0, 7, 1, 0, 1, 3, 1, 2, 0, 1, 1, 1]
    ),
    (
      RaftMessage(term: 3, .voteRequest(.init(last: place, isPreliminary: true, isTransfer: false))),
      [1, 3, 1, 1, 1, 0, 3, 0, 0]
    ),
    (
      RaftMessage(
        term: 3, .vote(.init(last: place, isPreliminary: false, isGranted: true, leader: 0, leaderTerm: 2))),
      [1, 4, 1, 1, 0, 1, 1, 0, 2, 3, 0, 0]
    ),
    (
      RaftMessage(
        term: 3,
        .snapshot(.init(position: place, sessions: [0, 4, 5], offset: 0, total: 2, bytes: [8, 9], stamp: 6))),
      [1, 5, 1, 1, 3, 0, 4, 5, 0, 2, 2, 8, 9, 6, 3, 0, 0]
    ),
    (RaftMessage(term: 3, .transfer), [1, 6, 3, 0, 0]),
    (RaftMessage(term: 3, .doubt), [1, 7, 3, 0, 0]),
  ]

  private static let records: [(RaftRecord, [UInt8])] = [
    (
      .snapshot(Snapshot(position: place, sessions: [0, 4, 5], data: [7]), base: place),
      [1, 18, 1, 1, 1, 1, 3, 0, 4, 5, 1, 7]
    ),
    (.vote(term: 3, candidate: nil), [1, 16, 3, 0]),
    (.vote(term: 3, candidate: 2), [1, 16, 3, 1, 2]),
    (
      .entries(after: 1, [Entry(term: 3, batch: batch)]),
      [1, 17, 1, 1, 3, 1, 2, 172, 2, 173, 2, 2, 2, 255, 0, 0]
    ),
  ]

  @Test func theBytesStayAsTheyAre() throws {
    for (message, bytes) in Self.messages {
      expectEqual(message.encoded, bytes)
      try expectEqual(RaftMessage(decoding: bytes), message)
    }
    for (record, bytes) in Self.records {
      expectEqual(record.encoded, bytes)
      try expectEqual(RaftRecord(decoding: bytes), record)
    }
  }

  @Test func `an append with the read lease of an earlier version can be decoded`() throws {
    let bytes: [UInt8] = [1, 1, 0, 0, 0, 2, 5, 1, 4, 1, 7, 0, 3, 0, 0]
    try expectEqual(RaftMessage(decoding: bytes).encoded, bytes)
  }

  @Test(
    arguments: [
      ([], "the bytes end too early, at byte 0"),
      ([2, 7], "version 2 of the encoding is unknown, at byte 0"),
      ([1, 9], "kind 9 is unknown, at byte 1"),
      ([1, 16, 3, 0], "the bytes are a record, not a message, at byte 1"),
      ([1, 7, 3, 0, 0, 0], "bytes follow the end, at byte 5"),
      ([1, 7, 131, 0], "a number has a byte too many, at byte 3"),
      ([1, 7, 3, 2], "2 stands where 1 is the greatest, at byte 3"),
      ([1, 7, 255, 255, 255, 255, 255, 255, 255, 255, 127], "a number is too large, at byte 10"),
      ([1, 1, 0, 0, 255, 255, 255, 127], "a length of 268435455 exceeds the bytes that are left, at byte 7"),
    ] as [([UInt8], String)])
  func badBytesAreRefusedWithThePlaceAndTheCause(bytes: [UInt8], text: String) {
    expectEqual(
      #expect(throws: RaftDecodingError.self) { try RaftMessage(decoding: bytes) }?.description, text)
  }

  /// The bytes cut off, with another byte, and with the greatest number, at each place.
  private func damaged(_ bytes: [UInt8]) -> [[UInt8]] {
    let replacements: [[UInt8]] = [[], [0], [1], [2], [127], [128], Array(repeating: 255, count: 8) + [63]]
    return bytes.indices.flatMap { place -> [[UInt8]] in
      let (before, after) = (Array(bytes[..<place]), Array(bytes[(place + 1)...]))
      let replaced: [[UInt8]] = replacements.map { before + $0 + after }
      return [before] + replaced
    }
  }

  @Test func damagedMessagesAreRefusedOrAreOthersThatAnEngineSurvives() {
    var leader = RaftNode(.recovered([.vote(term: 2, candidate: nil)]))
    leader.becomeLeader()
    expectTrue(leader.raft.isLeader)
    expectEqual(leader.raft.term, 3)
    for bytes in Self.messages.flatMap({ damaged($0.1) }) {
      guard let message = try? RaftMessage(decoding: bytes) else { continue }
      expectEqual(message.encoded, bytes)
      for var node in [RaftNode(.new), leader] {
        node.raft.receive(message, from: 1, at: node.now)
        node.pass(milliseconds: 1_000)
      }
    }
  }

  @Test func damagedRecordsAreRefusedOrAreOthersThatAnEngineSurvives() {
    let whole = Self.records.map(\.0)
    expectTrue(RaftRecord.areWellFormed(whole, count: 3))
    for place in whole.indices {
      for bytes in damaged(Self.records[place].1) {
        guard let record = try? RaftRecord(decoding: bytes) else { continue }
        expectEqual(record.encoded, bytes)
        var records = whole
        records[place] = record
        guard RaftRecord.areWellFormed(records, count: 3) else { continue }
        var node = RaftNode(.recovered(records))
        node.becomeLeader()
      }
    }
  }

  @Test func entriesMayNeitherLeaveAGapNorReplaceASnapshot() {
    for index in [0, 2] {
      expectTrue(!RaftRecord.areWellFormed([Self.records[0].0, .entries(after: index, [])], count: 3))
    }
  }

  @Test func theModuleBringsItsInstant() {
    let raft = Raft(id: 0, count: 1, session: 1, start: .new, at: Instant(nanoseconds: 5) + .seconds(1))
    expectEqual(raft.nextDeadline?.nanoseconds, 1_000_000_005)
  }
}
