import EddyHistory
import EddyWire

/// Reads the values of operations on registers: `[key, value]`, and `[key, [from, to]]` for a compare-and-set.
///
/// A history of a single register may lack the keys: `value` and `[from, to]`.
struct RegisterArguments {
  /// The key and the values of one operation.
  struct Parts {
    var key: Int32
    var first: Int32
    /// The second value of a compare-and-set.
    var second: Int32
  }

  var values = RegisterValues()
  /// Whether operations name a key.
  let isKeyed: Bool

  /// Decides by the first write or compare-and-set whether operations name a key.
  init(_ history: History) {
    let first = history.first { $0.isClient && ["write", "cas"].contains($0.function) }
    guard let first, let value = first.value?.decoded() else {
      isKeyed = true
      return
    }
    if case .array(let parts) = value, parts.count == 2 {
      if first.function == "cas", case .array(let pair) = parts[1] {
        isKeyed = pair.count == 2
      } else {
        isKeyed = first.function == "write"
      }
    } else {
      isKeyed = false
    }
  }

  /// The number of `null`, which stands for a missing key.
  mutating func null() -> Int32 { values.null }

  /// The parts of an entry's value; nil if it has another form.
  mutating func parts(of entry: Int, in history: History, isPair: Bool) -> Parts? {
    history.withValue(of: entry) { text in
      guard let text else { return isKeyed || isPair ? nil : Parts(key: 0, first: values.null, second: 0) }
      guard let (key, rest) = isKeyed ? text.pair.map({ (values.id(of: $0), $1) }) : (0, text) else {
        return nil
      }
      guard isPair else { return Parts(key: key, first: values.id(of: rest), second: 0) }
      return rest.pair.map { Parts(key: key, first: values.id(of: $0), second: values.id(of: $1)) }
    }
  }

  /// The key of an operation whose value has another form; nil if it names none.
  mutating func key(of value: RawJSON?) -> Int32? {
    guard isKeyed else { return 0 }
    guard var reader = value?.reader, reader.peek() == .array else { return nil }
    let parts = try? reader.readArray { (reader) throws(JSONError) in try reader.readRaw() }
    return parts?.first.map { values.id(of: $0) }
  }
}
