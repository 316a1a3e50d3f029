import EddyHistory
import EddyReport
import EddyWire

extension AbortCause {
  /// The field of `options.json`.
  static let option = "abort-cause"

  var json: JSONValue {
    var object: JSONObject = [:]
    object["node"] = node.map { JSONValue.string($0) }
    object["code"] = code.map { JSONValue.integer($0) }
    object["signal"] = signal.map { JSONValue.integer($0) }
    return .object(object)
  }

  /// Reads what ``json`` has written. Earlier versions stored only the reason.
  static func stored(_ json: JSONValue?, reason: String?, nodes: [String]) -> AbortCause? {
    if let json {
      return AbortCause(
        node: json["node"]?.text, code: json["code"]?.integer, signal: json["signal"]?.integer)
    }
    guard let line = reason?.firstUnquotedLine else { return nil }
    let words: [Substring] = line.split { " ,:".contains($0) }
    let node: String? = words.map { String($0) }.first { nodes.contains($0) }
    let exit = OldExitText(line)
    return AbortCause(node: node, code: exit.code, signal: exit.signal)
  }
}

/// An exit as earlier versions stored it: in words such as `killed by signal 11` or `exit status 3`.
struct OldExitText {
  let code: Int?
  let signal: Int?

  init(_ text: String) {
    func number(after label: String) -> Int? {
      guard let range = text.firstRange(of: label) else { return nil }
      let digits: Substring = text[range.upperBound...].prefix { $0.isNumber }
      return Int(digits)
    }
    code = number(after: "exit status ")
    signal = number(after: "killed by signal ")
  }
}
