import EddyHistory
import EddyTiming
import EddyWire

/// A run's `disks.jsonl`: a line about the disks, then one for each event. Times are in nanoseconds since the start of
/// operations, and a node is its index.
///
///     {"type":"disks","strict":false}
///     {"type":"sync","time":5000000,"node":0,"file":"wal","start":4000000,"outcome":"done"}
///     {"type":"full","time":6000000,"node":0,"until":8000000}
///     {"type":"loss","time":9000000,"node":0,"omitted":0,"changes":[{"kind":"write","cause":"unsynced", …}]}
///     {"type":"crash","time":9000000,"node":0,"calls":["write of wal"],"next":"fsync of wal","setup":false}
///
/// A sync's `outcome` is `done`, `failed`, or `cut` by a power loss. Its `file` is empty for all files, and ends with `/`
/// for a directory. If syncs were left out, the first line has the time of the last in `last-dropped-sync`.
///
/// A lost change was made between `start` and `time`, to `length` bytes at `offset` of `file`. Its other fields are:
/// - `kind`: `write`, `mapped-write`, `resizing`, `creation`, `removal`, or `renaming` with a `former-name`.
/// - `cause`: `unsynced`, `sync-running`, `sync-failed` or `directory-unsynced`.
/// - `bytes`: the data in Base64. Of a large change, only the beginning and the end.
/// - `torn`, if a part reached the disk, and `zeros`, if the disk kept the size but not the data.
struct DiskFile {
  /// The name of the file in the directory of a run.
  static let name = "disks.jsonl"

  private(set) var record = DiskRecord()
  /// Whether its end is missing.
  private(set) var isCut = false

  /// Reads a file. Throws an error that names the first line that is damaged.
  ///
  /// - Parameter nodes: The number of nodes of the run.
  init(path: String, nodes: Int) throws(StoredRunError) {
    let isWhole = try LineFields.read(path) {
      try take(LineFields(json: JSONValue(parsing: String(decoding: $0, as: UTF8.self))), nodes: nodes)
    }
    isCut = !isWhole
    record = record.since(.zero)
  }

  private mutating func take(_ line: LineFields, nodes: Int) throws {
    let kind: DiskEvent.Kind
    switch try line.text("type") {
    case "disks":
      record.isStrict = line.json["strict"] == true
      if line.json["last-dropped-sync"] != nil { record.lastDroppedSync = try line.time("last-dropped-sync") }
      return
    case "sync":
      kind = try .sync(file: line.text("file"), start: line.time("start"), outcome: line.word("outcome"))
    case "full": kind = .full(until: try line.time("until"))
    case "loss":
      guard case .array(let changes)? = line.json["changes"] else {
        throw LineFields.Wrong("changes", "a list")
      }
      kind = try .loss(
        changes.map { try LineFields(json: $0).change() }, omitted: line.count("omitted", below: 1 << 40))
    case "crash":
      guard let calls = line.json["calls"]?.strings else {
        throw LineFields.Wrong("calls", "a list of strings")
      }
      kind = .crash(
        LastCalls(made: calls, next: line.json["next"]?.text, isInSetup: line.json["setup"] == true))
    default: throw LineFields.Wrong("type", "disks, sync, full, loss or crash")
    }
    record.append(try DiskEvent(node: line.count("node", below: nodes), time: line.time("time"), kind))
  }
}

extension LineFields {
  fileprivate func change() throws -> LostChange {
    guard let bytes = [UInt8](base64: try text("bytes")) else { throw Wrong("bytes", "base64") }
    let offset = try count("offset", below: .max)
    return try LostChange(
      word("kind"), word("cause"), start: time("start"), time: time("time"), file: text("file"),
      formerName: json["former-name"]?.text, range: offset..<offset + count("length", below: .max - offset),
      bytes: bytes, isTorn: json["torn"] == true, leavesZeros: json["zeros"] == true)
  }
}

// MARK: - Writing

extension DiskFile {
  /// The lines of the file of a record.
  static func lines(of record: DiskRecord) -> some Sequence<JSONValue> {
    var head: JSONObject = ["type": "disks", "strict": .bool(record.isStrict)]
    head["last-dropped-sync"] = record.lastDroppedSync.map(json)
    return (0...record.events.count).lazy.map { [head] in
      $0 == 0 ? .object(head) : json(record.events[$0 - 1])
    }
  }

  private static func json(_ time: Instant) -> JSONValue { .integer(time.nanoseconds) }

  private static func json(_ event: DiskEvent) -> JSONValue {
    func line(_ type: JSONValue, _ rest: (String, JSONValue)...) -> JSONValue {
      .object(
        JSONObject([("type", type), ("time", json(event.time)), ("node", .integer(event.node))] + rest))
    }
    return switch event.kind {
    case .sync(let file, let start, let outcome):
      line("sync", ("file", .string(file)), ("start", json(start)), ("outcome", .string(outcome.rawValue)))
    case .full(let end): line("full", ("until", json(end)))
    case .loss(let changes, let omitted):
      line("loss", ("omitted", .integer(omitted)), ("changes", .array(changes.map(json))))
    case .crash(let calls):
      line(
        "crash", ("calls", JSONValue(strings: calls.made)), ("next", calls.next.map { .string($0) } ?? .null),
        ("setup", .bool(calls.isInSetup)))
    }
  }

  private static func json(_ change: LostChange) -> JSONValue {
    var object: JSONObject = [
      "kind": .string(change.kind.rawValue), "cause": .string(change.cause.rawValue),
      "start": json(change.start),
      "time": json(change.time), "file": .string(change.file), "offset": .integer(change.range.lowerBound),
      "length": .integer(change.range.count),
    ]
    object["former-name"] = change.formerName.map { .string($0) }
    if change.isTorn { object["torn"] = true }
    if change.leavesZeros { object["zeros"] = true }
    object["bytes"] = .string(change.bytes.base64)
    return .object(object)
  }
}
