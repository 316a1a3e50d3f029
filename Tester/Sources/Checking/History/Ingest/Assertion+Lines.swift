package import EddyWire

// The values of `antithesis_assert` and `antithesis_guidance`, as the SDKs of Antithesis write them.

extension Assertion {
  /// Why a value is no assertion.
  struct Malformed: Error { let reason: String }

  /// What tells an assertion from others.
  package struct Key: Hashable, Sendable {
    let kind: Kind
    let id: String
  }

  package var key: Key { Key(kind: kind, id: id) }

  /// Reads the members of an `antithesis_assert`. Those that do not decide anything may be missing or null.
  ///
  /// - Parameter isJavaScript: Whether the SDK for JavaScript wrote it.
  init(_ members: [(name: String, value: RawJSON)], isJavaScript: Bool) throws(Malformed) {
    func raw(_ name: String) -> RawJSON? {
      members.last { $0.name == name }.flatMap { $0.value == .null ? nil : $0.value }
    }
    func text(_ name: String) -> String? {
      raw(name).map { $0.decoded().text ?? $0.description }.flatMap { $0.isEmpty ? nil : $0 }
    }
    func flag(_ name: String) throws(Malformed) -> Bool? {
      guard let value = raw(name) else { return nil }
      if case .bool(let flag) = value.decoded() { return flag }
      throw Malformed(reason: "\"\(name)\" must be true or false")
    }
    guard let id = text("id") ?? text("message") else {
      throw Malformed(reason: "the assertion needs an \"id\" or a \"message\" field")
    }
    let kind = try Kind(type: text("assert_type"), mustHit: try flag("must_hit"))
    var condition: Bool?
    if try flag("hit") ?? true {
      let value = members.last { $0.name == "condition" }?.value.decoded()
      condition =
        kind == .reachable || kind == .unreachable ? true : try Self.isTrue(value, isJavaScript: isJavaScript)
    }
    let limit = Self.longestText
    self.init(
      kind, id: id.shortened(to: limit), message: (text("message") ?? id).shortened(to: limit),
      condition: condition)
    let location = raw("location")?.decoded()
    file = location?["file"]?.text?.shortened(to: limit) ?? ""
    function = location?["function"]?.text?.shortened(to: limit) ?? ""
    line = max(0, location?["begin_line"]?.integer ?? 0)
    // Without its instrumentor, the SDK for Java writes the names of the fields as their values.
    if file == "file", line == 0 { file = "" }
    if function == "function", line == 0 { function = "" }
    // In an ES module, the SDK for JavaScript writes a URL.
    if file.hasPrefix("file:/") { file = Self.path(ofURL: file) }
    details = raw("details").flatMap { $0.description == "{}" ? nil : $0 }
  }

  private static func path(ofURL url: String) -> String {
    var rest = Array(url.dropFirst("file:".count).trimmingPrefix("//").trimmingPrefix("localhost").utf8)[...]
    var path: [UInt8] = []
    while let byte = rest.popFirst() {
      let digits = String(decoding: rest.prefix(2), as: UTF8.self)
      if byte == UInt8(ascii: "%"), digits.count == 2, let escaped = UInt8(digits, radix: 16) {
        path.append(escaped)
        rest.removeFirst(2)
      } else {
        path.append(byte)
      }
    }
    return String(decoding: path, as: UTF8.self)
  }

  /// The SDKs for Python and JavaScript write a condition as they get it, so its truth is that of their language.
  private static func isTrue(_ condition: JSONValue?, isJavaScript: Bool) throws(Malformed) -> Bool {
    switch condition {
    // JSON.stringify leaves out what is undefined.
    case nil where isJavaScript: false
    case nil: throw Malformed(reason: "the \"condition\" field is missing")
    case .null?: false
    case .bool(let flag)?: flag
    // A shell script that writes "false" does not mean a string that is not empty.
    case .string(let text)? where ["true", "false", "0"].contains(text.lowercased()):
      throw Malformed(reason: "\"condition\" must be true or false, without quotes")
    case .string(let text)?: !text.isEmpty
    case .array(let elements)?: isJavaScript || !elements.isEmpty
    case .object(let fields)?: isJavaScript || !fields.isEmpty
    case let number?: number.number != 0
    }
  }

  /// The number of characters that are kept of a name.
  static let longestText = 1_000
}

extension Assertion.Kind {
  fileprivate init(type: String?, mustHit: Bool?) throws(Assertion.Malformed) {
    switch (type?.lowercased(), mustHit) {
    case ("always", _): self = mustHit == false ? .alwaysOrUnreachable : .always
    case ("sometimes", _): self = .sometimes
    case ("reachability", let mustHit?): self = mustHit ? .reachable : .unreachable
    case ("reachability", nil):
      throw .init(
        reason: "the \"must_hit\" field, which distinguishes reachable from unreachable, is missing")
    default: throw .init(reason: "\"assert_type\" must be \"always\", \"sometimes\" or \"reachability\"")
    }
  }
}

/// A number that a program wants to see raised or lowered.
package struct Guidance: Sendable, Equatable {
  package let id: String
  package let message: String
  /// The difference of the two sides of a comparison, or the number of conditions that are true.
  package let value: Double
  package let maximizes: Bool

  /// Reads an `antithesis_guidance`; nil for an entry of the catalogue, and if it has no finite number.
  package init?(_ raw: RawJSON) {
    let json = raw.decoded()
    guard json["hit"] != false, let id = json["id"]?.text ?? json["message"]?.text,
      let data = json["guidance_data"]
    else { return nil }
    switch (json["guidance_type"]?.text?.lowercased(), data) {
    case ("boolean", .object(let conditions)): value = Double(conditions.count { $0.value == true })
    case ("numeric", .object): value = (data["left"]?.number ?? 0) - (data["right"]?.number ?? 0)
    case ("numeric", _): value = data.number ?? .nan
    default: return nil
    }
    guard value.isFinite else { return nil }
    self.id = id.shortened(to: Assertion.longestText)
    message = (json["message"]?.text ?? id).shortened(to: Assertion.longestText)
    maximizes = json["maximize"] != false
  }

  /// Whether it goes further than a number in its direction.
  package func exceeds(_ other: Double) -> Bool { maximizes ? value > other : value < other }
}
