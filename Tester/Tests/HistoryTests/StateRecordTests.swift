import EddyHistory
import EddyNode
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct StateRecordTests {
  /// The difference between two states, which must not be equal.
  private static func difference(_ old: String, _ new: String) throws -> StateRecord {
    try require(optionalDifference(old, new))
  }

  private static func optionalDifference(_ old: String, _ new: String) -> StateRecord? {
    Array(old.utf8).withUnsafeBytes { old in
      Array(new.utf8).withUnsafeBytes { StateRecord(time: .zero, node: 0, from: old, to: $0) }
    }
  }

  private static func text(_ record: StateRecord, after old: String) -> String? {
    var bytes = Array(old.utf8)
    record.apply(to: &bytes)
    return String(validating: bytes, as: UTF8.self)
  }

  @Test func aSetThatGrowsByOneCostsAFewBytes() throws {
    func state(_ count: Int) -> String { "{\"values\":\(Array(0..<count)),\"role\":\"root\"}" }
    let record = try Self.difference(state(2000), state(2001))
    expectEqual(record.middle, ", 2000")
    expectEqual(Self.text(record, after: state(2000)), state(2001))
  }

  /// Characters whose bytes overlap at the start or at the end, and text of which one part occurs twice.
  @Test(arguments: [
    ("é", "è"), ("é", "©"), ("😀", "😁"), ("a😀b", "a🐀b"), ("", "é"), ("é", ""), ("aa", "aaa"), ("aaa", "aa"),
    ("abab", "ab"), ("xéy", "xéyé"), ("\u{ffff}", "\u{fffe}"),
  ])
  func cutsAreBetweenCharacters(old: String, new: String) throws {
    let record = try Self.difference(old, new)
    expectEqual(Self.text(record, after: old), new)
    expectNotNil(String(validating: Array(old.utf8).prefix(record.prefix), as: UTF8.self))
    expectNotNil(String(validating: Array(old.utf8).suffix(record.suffix), as: UTF8.self))
  }

  @Test func anyTwoStatesAreJoinedByTheirDifference() {
    var random = SeededGenerator(seed: 4)
    let alphabet = Array("aé😀\u{0}\u{202e}\"\\<")
    var previous = ""
    for _ in 0..<2000 {
      // Replaces a part by another one.
      let start = random.below(previous.count + 1)
      let kept = (previous.prefix(start), previous.dropFirst(start + random.below(6)))
      let new = (0..<random.below(6)).map { _ in alphabet[random.below(alphabet.count)] }
      let next = kept.0 + String(new) + kept.1
      let change = Self.optionalDifference(previous, String(next))
      expectEqual(change == nil, previous == next)
      guard let record = change else { continue }
      expectEqual(Self.text(record, after: previous), String(next))
      previous = String(next)
    }
  }

  @Test func whatIsNoTextIsReplaced() throws {
    let difference = [UInt8]([0x61, 0xff, 0x62]).withUnsafeBytes { new in
      [UInt8]("ab".utf8).withUnsafeBytes { StateRecord(time: .zero, node: 0, from: $0, to: new) }
    }
    let record = try require(difference)
    expectEqual(Self.text(record, after: "ab"), "a\u{fffd}b")
  }

  @Test(arguments: ["", "</script>", "\u{0}\u{1f}\u{7f}", "\u{202e}\u{2028}", "\"\\", "{\"a\":[1]}"])
  func aLineHoldsAnyText(middle: String) throws {
    var record = StateRecord(
      time: Instant(nanoseconds: -5), node: 3, prefix: 12, suffix: 1, middle: middle)
    var writer = JSONWriter()
    writer.value(record)
    expectLacks(writer.bytes, UInt8(ascii: "\n"))
    try expectEqual(StateRecord(parsing: writer.bytes), record)
    record.skippedSteps = 7
    writer.removeAll()
    record.encode(into: &writer)
    try expectEqual(StateRecord(parsing: writer.bytes), record)
  }

  @Test(arguments: [
    #"{"time":1}"#, #"{"time":0,"node":2,"prefix":0,"suffix":0,"middle":""}"#,
    #"{"time":0,"node":-1,"prefix":0,"suffix":0,"middle":""}"#,
    #"{"time":0,"node":0,"prefix":1,"suffix":0,"middle":""}"#,
    #"{"time":0,"node":0,"prefix":-1,"suffix":0,"middle":""}"#,
    #"{"time":0,"node":0,"prefix":0,"suffix":-1,"middle":""}"#,
    #"{"time":0,"node":1,"prefix":2,"suffix":2,"middle":""}"#,
    #"{"time":0,"node":1,"prefix":9223372036854775807,"suffix":9223372036854775807,"middle":""}"#,
  ])
  func aRecordThatCannotFollowTheOthersIsRefused(line: String) throws {
    var chain = StateChain(nodes: 2)
    expectTrue(try chain.take(StateRecord(time: .zero, node: 1, prefix: 0, suffix: 0, middle: "{1}")))
    let record = try StateRecord(parsing: Array(line.utf8))
    #expect(throws: StateChain.Break.self) { try chain.take(record) }
  }

  @Test(arguments: [
    "", "[]", "{", #"{"time":"0"}"#, #"{"time":9223372036854775807}"#, #"{"middle":1}"#, "{} {}",
  ])
  func aLineThatIsNoRecordIsRefused(line: String) {
    #expect(throws: (any Error).self) { try StateRecord(parsing: Array(line.utf8)) }
  }

  @Test func noMoreIsKeptThanTheLimitAllows() throws {
    let size = MemoryLayout<StateRecord>.stride + 3
    var chain = StateChain(nodes: 1, limit: 2 * size)
    let record = StateRecord(time: .zero, node: 0, prefix: 0, suffix: 0, middle: "abc")
    try expectEqual([chain.take(record), chain.take(record), chain.take(record)], [true, true, false])
  }
}
