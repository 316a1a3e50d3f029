import EddyHistory
import EddyWire

extension Invocation {
  /// The read that replaces this operation on a node of `--read-only-nodes`. It reads the same keys.
  var readOnly: Invocation {
    var reader = (value ?? .null).reader
    switch function {
    case "broadcast", "add": return Invocation("read")
    case "send": return Invocation("poll", KafkaMicroOperation.encode(poll: nil))
    case "write", "cas":
      guard let key = try? [RawJSON](reading: &reader).first else { return self }
      return Invocation("read", RawJSON(encoding: [key, .null]))
    case "txn":
      guard let operations = try? [[RawJSON]](reading: &reader) else { return self }
      return Invocation("txn", RawJSON(encoding: operations.map { [RawJSON(string: "r"), $0[1], .null] }))
    default: return self
    }
  }
}
