import EddyHistory
import EddyTiming
import EddyVerdicts
import EddyWire

/// What the value of an operation on a lock says. Every part is optional.
struct LockValue {
  /// A field of the value that the checker does not use, or a result that is no fencing token.
  struct Unused {
    /// Nil for a whole result.
    let name: String?
    let value: RawJSON
    let isInResult: Bool
  }

  private(set) var lock: String?
  private(set) var owner: String?
  /// Wide enough for unsigned 64-bit tokens.
  private(set) var token: Int128?
  /// In nanoseconds.
  private(set) var duration: Int?
  private(set) var unused: [Unused] = []

  private static let form =
    #"null, a lock name, [LOCK, OWNER] or {"lock": NAME, "owner": NAME, "token": INTEGER, "duration": SECONDS}"#
    + " (all fields are optional). A name is a string or an integer"

  /// The value of the invocation, with what the completion adds.
  init(_ call: Call, isAcquire: Bool) throws(MalformedHistory) {
    let (argument, result) = (call.argument, call.result)
    guard let value = LockValue(argument, isResult: false) else {
      throw MalformedHistory(call, has: argument, expected: Self.form)
    }
    self = value
    if result != .null, !result.means(argument) { try add(result, to: argument, of: call) }
    if !isAcquire { token = nil }
  }

  private mutating func add(_ result: RawJSON, to argument: RawJSON, of call: Call) throws(MalformedHistory) {
    guard result.description != "false" else {
      throw MalformedHistory(
        call, has: result, expected: "an entry of type `fail` if the operation was denied")
    }
    if let parts = result.arrayElements, parts.count == 2,
      parts[1] != argument.arrayElements?.dropFirst().first,
      let number = Int128(parts[1].description)
    {
      lock = lock ?? parts[0].label
      token = number
    } else if result.hasParts {
      guard let more = LockValue(result, isResult: true) else {
        throw MalformedHistory(call, has: result, expected: Self.form)
      }
      lock = lock ?? more.lock
      owner = owner ?? more.owner
      token = more.token ?? token
      duration = more.duration ?? duration
      unused += more.unused
    } else if let number = result.wholeNumber {
      token = number
    } else if result.description != "true", result.string?.lowercased() != "ok" {
      unused.append(Unused(name: nil, value: result, isInResult: true))
    }
  }

  private init?(_ value: RawJSON, isResult: Bool) {
    if value == .null { return }
    if let fields = value.objectMembers {
      guard read(fields, isResult: isResult), fields.isEmpty || unused.count < fields.count else {
        return nil
      }
    } else if let parts = value.arrayElements {
      guard 1...3 ~= parts.count, let name = parts[0].label else { return nil }
      lock = name
      // Jepsen pairs the key of an independent test with the value.
      let fields =
        parts.dropFirst().first?.objectMembers ?? zip(["owner", "token"], parts.dropFirst()).map { ($0, $1) }
      guard read(fields, isResult: isResult) else { return nil }
    } else {
      guard let name = value.label else { return nil }
      lock = name
    }
  }

  /// Reads the fields of an object. Returns false if a field has the wrong type.
  private mutating func read(_ fields: [(name: String, value: RawJSON)], isResult: Bool) -> Bool {
    var rest = fields
    var fits = true
    func take<Part>(_ names: String..., as convert: (RawJSON) -> Part?) -> Part? {
      rest.removeAll { $0.value == .null && names.contains($0.name) }
      guard let index = names.lazy.compactMap({ name in rest.firstIndex { $0.name == name } }).first else {
        return nil
      }
      let part = convert(rest.remove(at: index).value)
      if part == nil { fits = false }
      return part
    }
    func nanoseconds(_ value: RawJSON, unit: Double) -> Int? {
      Double(value.description).flatMap {
        $0 > 0 ? Int(min($0 * unit, Double(LockHistory.longestLease)).rounded()) : nil
      }
    }
    lock = lock ?? take("lock", "name", "key", "resource", as: \.label)
    owner = take("owner", "holder", "client", as: \.label)
    token = take("token", "fence", as: \.wholeNumber)
    duration =
      take("duration", "ttl") { nanoseconds($0, unit: 1e9) }
      ?? take("duration_ms", "ttl_ms") { nanoseconds($0, unit: 1e6) }
    unused = rest.map { Unused(name: $0.name, value: $0.value, isInResult: isResult) }
    return fits
  }
}

extension RawJSON {
  /// The name that a string or an integer gives; nil for other values.
  fileprivate var label: String? { string ?? Int128(description).map { _ in description } }

  /// An integer, also if it is written as `7.0` or `"7"`.
  fileprivate var wholeNumber: Int128? {
    let digits = string ?? description
    return Int128(digits) ?? Double(digits).flatMap { Int(exactly: $0) }.map { Int128($0) }
  }
}
