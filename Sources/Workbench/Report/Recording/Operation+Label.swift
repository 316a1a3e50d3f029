import EddyHistory
import EddyVerdicts
import EddyWire

extension Operation {
  /// The function with its argument and result, each of at most `limit` characters: `broadcast 7`, `read → [1,2]`. Of a
  /// transaction only the steps, with their results if it has some: `append 3 12, r 3 [10,11]`.
  func label(_ completion: Operation?, limit: Int = 60) -> String {
    let result = completion?.kind == .ok && completion?.value != value ? completion?.value : nil
    if let steps = (result ?? value)?.steps { return steps.shortened(to: 2 * limit) }
    var text = function
    if let value, value != .null { text += " \(value.description.shortened(to: limit))" }
    if let result, result != .null { text += " → \(result.description.shortened(to: limit))" }
    return text
  }
}

extension History {
  /// What pictures call the operation with this invocation if a proof begins with it.
  func blame(ofOperation invocation: Int) -> String {
    let completion = partner(of: invocation)
    return completion.map { error(of: $0)?.name == "net-timeout" } ?? true ? "no answer" : "wrong answer"
  }
}

extension RawJSON {
  /// The value for a reader: the steps of a transaction, or else its JSON.
  var readable: String { steps ?? description }

  /// The steps of a transaction, such as `append 3 12, r 3 [10,11], r 4`; nil for any other value.
  var steps: String? {
    stepParts?.map { function, arguments in
      let texts = arguments.filter { $0 != .null }.map(\.description).map {
        // Nodes may write a space after each comma.
        $0.utf8.contains(UInt8(ascii: "\"")) ? $0 : $0.filter { $0 != " " }
      }
      return ([function] + texts).joined(separator: " ")
    }.joined(separator: ", ")
  }
}
