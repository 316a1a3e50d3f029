package import EddyProgramOutput
package import EddyWire

extension CrashSite {
  package var json: JSONValue {
    let stack: [JSONValue] = frames.map { ["function": .string($0.function), "place": .string($0.place)] }
    var object: JSONObject = ["kind": .string(kind), "frames": .array(stack)]
    if let output { object["output"] = JSONValue(strings: output) }
    return .object(object)
  }

  package init?(json: JSONValue?) {
    guard let json, let kind = json["kind"]?.text else { return nil }
    let frames: [Frame] = (json["frames"]?.elements ?? []).map {
      Frame(function: $0["function"]?.text ?? "", place: $0["place"]?.text ?? "")
    }
    self.init(kind: kind, frames: frames, output: json["output"]?.strings)
  }
}
