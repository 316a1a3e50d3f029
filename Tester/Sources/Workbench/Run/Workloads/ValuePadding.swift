import EddyCheckers
import EddyHistory
import EddyWire

/// Makes some values of a workload long on their way to the nodes: `--value-size`.
///
/// A client sends the value 7 as a string such as `"~7~900~…"`, which has the value, a length, and filler up to that
/// length. It checks each such string in a reply and puts the value in its place. So histories and checkers see the values
/// that they see without it.
///
/// The length follows from the seed, the key and the value. So equal values stay equal, and nothing is drawn from the
/// run's generator.
struct ValuePadding {
  /// The workloads whose values may be any JSON.
  static let workloads = [
    "broadcast", "echo", "g-set", "kafka", "lin-kv", "txn-list-append", "txn-rw-register",
  ]

  /// The part of a line that a request needs beside its values.
  static let requestEnvelope = 192

  private static let mark = UInt8(ascii: "~")
  /// The share of values that are long.
  private static let share = 0.15
  /// The number of lengths below the largest among which a third of the long values are: a node's limit is there.
  private static let margin = 512
  /// The fields of requests that hold a value.
  private static let valueFields = ["echo", "message", "element", "msg", "value", "from", "to"]

  /// The largest length of a value, in bytes of JSON.
  private let size: Int
  private let seed: UInt64
  private let checked = CheckedStrings()

  /// Nil if the options ask for no long values.
  init?(_ options: TestOptions) {
    guard let size = options.valueSize else { return nil }
    // A cas has two values, and equal values must be equally long in all requests.
    let room: Int? = options.maximumLineLength.map { max(1, $0 - Self.requestEnvelope) }
    self.size = options.workload == LinKVWorkload.name ? min(size, room.map { ($0 + 1) / 2 } ?? size) : size
    seed = options.seed
  }
}

// MARK: - Requests

extension ValuePadding {
  /// The request with its values padded. Of a transaction only one value is, so that the request stays within a line.
  ///
  /// - Returns: Also the number of bytes that the long values have together.
  fileprivate func padded(_ request: Request) -> (request: Request, length: Int) {
    var length = 0
    func padded(_ value: JSONValue, of key: JSONValue) -> JSONValue? {
      let long = self.padded(value, of: key)
      length += long.map { RawJSON(encoding: $0).bytes.count } ?? 0
      return long
    }
    var writer = JSONWriter()
    writer.object(request.fields)
    guard case .object(var fields) = RawJSON(written: writer).decoded() else { return (request, 0) }
    for name in Self.valueFields {
      if let long = fields[name].flatMap({ padded($0, of: fields["key"] ?? .null) }) { fields[name] = long }
    }
    if case .array(var operations)? = fields["txn"] {
      for (index, operation) in operations.enumerated() {
        guard case .array(let parts) = operation, let long = padded(parts[2], of: parts[1]) else { continue }
        operations[index] = [parts[0], parts[1], long]
        break
      }
      fields["txn"] = .array(operations)
    }
    let long = Request(request.type) { [fields] body in
      for (name, value) in fields { body.field(key: name, value) }
    }
    return (long, length)
  }

  /// Nil if the value stays as it is. 0 always does: the probes of lin-kv write nothing else, and must succeed.
  private func padded(_ value: JSONValue, of key: JSONValue) -> JSONValue? {
    guard value != .null, value != 0 else { return nil }
    let hash = "\(key) \(value)".utf8.fnv1a(after: seed)
    var random = SeededGenerator(seed: hash)
    guard random.chance(Self.share) else { return nil }
    let spans = [min(size, Self.margin), size]
    let length =
      random.chance(1.0 / 3) ? 1 + random.below(max(1, size / 8)) : size - random.below(random.pick(spans)!)
    return .string(Self.text(of: RawJSON(encoding: value), length: length))
  }

  /// The string for a value. Its JSON has `length` bytes, or as few more as the value needs.
  ///
  /// The filler of an odd length is all escapes, which double when a node writes the JSON into a string.
  private static func text(of value: RawJSON, length: Int) -> String {
    let head = "~\(value)~\(length)~"
    let missing = max(0, length - RawJSON(string: head).bytes.count)
    let (unit, unitLength) = length % 2 == 1 ? (#""\"#, 4) : ("xxxxxxxxxxxxxxxxxxxxxxxxé\u{1}", 32)
    return head + String(repeating: unit, count: missing / unitLength)
      + String(repeating: "x", count: missing % unitLength)
  }
}

// MARK: - Replies

extension ValuePadding {
  /// The reply with the values in place of their strings. A string that no client has made stays, so that the
  /// checker sees a value that nobody wrote.
  fileprivate func stripped(_ reply: Message) throws -> Message {
    let line = reply.withUnsafeBytes { Array($0) }
    var (result, copied, position) = ([UInt8](), 0, 0)
    while let start = line[position...].firstIndex(of: UInt8(ascii: "\"")) {
      let known = checked.string(atStartOf: line[start...])
      var reader = JSONReader(line[start...])
      let string = try known?.json ?? reader.readSlice()
      position = start + string.count
      guard line[start + 1] == Self.mark, let value = known?.value ?? value(in: string) else { continue }
      result += line[copied..<start]
      result += value.bytes
      copied = position
    }
    return copied == 0 ? reply : try Message(parsing: result + line[copied...])
  }

  private func value(in string: ArraySlice<UInt8>) -> RawJSON? {
    var reader = JSONReader(string)
    guard let text = try? reader.readString() else { return nil }
    let parts = text.utf8.split(separator: Self.mark, maxSplits: 2).prefix(2).map { String(Substring($0)) }
    guard parts.count == 2, let value = try? RawJSON(parsing: parts[0]), let length = Int(parts[1]),
      length <= size, ByteString(text) == ByteString(Self.text(of: value, length: length))
    else { return nil }
    checked.add(string, value: value)
    return value
  }
}

/// The long strings that a run has found intact. Every read of a set returns them again.
private final class CheckedStrings {
  private static let keyLength = 16
  /// Other workloads return a string only a few times, and must not keep them all.
  private var room = 16 << 20
  private var byStart: [ArraySlice<UInt8>: (json: ArraySlice<UInt8>, value: RawJSON)] = [:]

  func add(_ json: ArraySlice<UInt8>, value: RawJSON) {
    guard json.count >= Self.keyLength, json.count <= room else { return }
    room -= json.count
    let copy = Array(json)
    byStart[copy.prefix(Self.keyLength)] = (copy[...], value)
  }

  func string(atStartOf text: ArraySlice<UInt8>) -> (json: ArraySlice<UInt8>, value: RawJSON)? {
    guard let known = byStart[text.prefix(Self.keyLength)] else { return nil }
    let isSame: Bool = text.withUnsafeBytes { bytes in
      known.json.withUnsafeBytes { bytes.commonPrefixCount(with: $0) == $0.count }
    }
    return isSame ? known : nil
  }
}

// MARK: - Clients

extension Client {
  /// This client with some of its values made long; itself without a padding.
  func padded(by padding: ValuePadding?) -> any Client {
    guard let padding else { return self }
    return PaddedClient(client: self, padding: padding)
  }
}

private struct PaddedClient: Client {
  var client: any Client
  let padding: ValuePadding
  /// The bytes of the long values of the current operation.
  var length = 0

  mutating func invoke(_ invocation: Invocation) -> ClientStep {
    let step = client.invoke(invocation)
    guard case .send(var request) = step else { return step }
    (request, length) = padding.padded(request)
    return .send(request)
  }

  /// A node may reject a long value.
  func receive(error: RPCError) -> ClientStep? {
    let reason = OperationError(name: OperationError.tooLong, text: error.text)
    return length > 0 && error.code == RPCError.Code.malformedRequest ? .complete(.fail(reason)) : nil
  }

  /// Only the first request of an operation has values.
  mutating func receive(_ reply: Message) -> ClientStep {
    client.receive((try? padding.stripped(reply)) ?? reply)
  }

  func isIdempotent(_ invocation: Invocation) -> Bool { client.isIdempotent(invocation) }
}
