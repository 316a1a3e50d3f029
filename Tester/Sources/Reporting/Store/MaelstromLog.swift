import EddyHistory
import EddyWire

/// The options of a run in its `jepsen.log`: Jepsen logs the test with all its options before it starts.
struct MaelstromLog {
  /// The options that bear on the verdict, named and written as in `options.json`.
  let options: JSONObject
  /// Whether Maelstrom ran the test, and not another program that uses Jepsen.
  let isMaelstroms: Bool

  /// The options that are read, with the flags that set them.
  private static let names = [
    (name: "workload", flags: ["-w", "--workload"]), ("consistency-models", ["--consistency-models"]),
    ("availability", ["--availability"]),
  ]

  init(_ bytes: [UInt8]) {
    isMaelstroms = bytes[...].firstRange(of: "maelstrom") != nil
    let arguments = Self.arguments(bytes)
    var options = JSONObject()
    for (name, flags) in Self.names {
      let value = Self.member(name, bytes) ?? Self.value(of: flags, arguments, isList: name.hasSuffix("s"))
      if let value, value != .null { options[name] = value }
    }
    self.options = options
  }

  /// The value of a member of the test, which is logged as a map of EDN.
  private static func member(_ name: String, _ bytes: [UInt8]) -> JSONValue? {
    guard let test = bytes[...].firstRange(of: "Running test:"),
      let key = bytes[test.upperBound...].firstRange(of: ":\(name)"), key.upperBound < bytes.endIndex,
      bytes[key.upperBound] <= UInt8(ascii: " ")
    else { return nil }
    var reader = EDNReader(bytes[key.upperBound...])
    return try? reader.raw().decoded()
  }

  /// The arguments in the line after "Command line:".
  private static func arguments(_ bytes: [UInt8]) -> [String] {
    guard let title = bytes[...].firstRange(of: "Command line:\n") else { return [] }
    let line = bytes[title.upperBound...].prefix { $0 != UInt8(ascii: "\n") }
    let text = String(decoding: line.filter { $0 != UInt8(ascii: "\"") }, as: UTF8.self)
    return text.split(separator: " ").map(String.init)
  }

  /// The value of the last of some flags, given as `--flag value` or `--flag=value`.
  private static func value(of flags: [String], _ arguments: [String], isList: Bool) -> JSONValue? {
    var text: String?
    for (place, argument) in arguments.enumerated() {
      for flag in flags {
        if argument == flag, place + 1 < arguments.count { text = arguments[place + 1] }
        if argument.hasPrefix(flag + "=") { text = String(argument.dropFirst(flag.count + 1)) }
      }
    }
    guard let text else { return nil }
    if isList { return .array(text.split(separator: ",").map { .string(String($0)) }) }
    return Double(text).map { .double($0) } ?? .string(text)
  }
}

extension ArraySlice<UInt8> {
  /// The first place of a text.
  fileprivate func firstRange(of text: String) -> Range<Int>? {
    let sought = Array(text.utf8)
    guard count >= sought.count else { return nil }
    return withUnsafeBufferPointer { bytes in
      (0...bytes.count - sought.count).first { start in
        bytes[start] == sought[0] && sought.indices.allSatisfy { bytes[start + $0] == sought[$0] }
      }
    }.map { startIndex + $0..<startIndex + $0 + sought.count }
  }
}
