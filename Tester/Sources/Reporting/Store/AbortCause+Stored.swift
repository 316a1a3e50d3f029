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

  /// Reads what ``json`` has written.
  init(json: JSONValue) {
    self.init(node: json["node"]?.text, code: json["code"]?.integer, signal: json["signal"]?.integer)
  }
}
