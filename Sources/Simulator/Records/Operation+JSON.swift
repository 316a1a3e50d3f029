import EddyTiming
public import EddyWire

extension Operation: JSONEncodable {
  /// Writes the entry as a line of `history.jsonl`, without the newline.
  public func encode(into writer: inout JSONWriter) {
    writer.beginObject()
    writer.field("index", index)
    writer.field("time", time.nanoseconds)
    switch process {
    case .client(let number): writer.field("process", number)
    case .nemesis: writer.field("process", "nemesis")
    }
    writer.field("type", kind.rawValue)
    writer.field("f", function)
    if let storedValue { writer.field("value") { storedValue.writeOnOneLine(into: &$0) } }
    if let error { writer.field("error", [error.name] + (error.text.map { [$0] } ?? [])) }
    if isFinal { writer.field("final?", true) }
    if let node { writer.field("node", node) }
    if let client { writer.field("client", client) }
    writer.endObject()
  }
}
