import EddyHistory
package import EddyWire

/// The faults and conditions that bring about a failure.
package struct FailureCause: Sendable, Equatable {
  /// A sentence or two, such as "store did not fsync `/data/orders` before the power loss at 2.000 s (fault 1)."
  package let sentence: String
  /// The deciding faults, by the numbers that `--without-faults` takes.
  package let faults: [Int]
  /// Whether reruns have shown all that the sentence says. Otherwise it is a guess.
  package let isConfirmed: Bool
  /// The failure that it explains, if its anomaly has several. It is not stored.
  package private(set) var failure: FailureSignature?

  package init(_ sentence: String, faults: [Int] = [], isConfirmed: Bool) {
    self.sentence = sentence
    self.faults = faults
    self.isConfirmed = isConfirmed
  }

  /// Nil if the sentence is missing.
  package init?(json: JSONValue?) {
    guard let json, let sentence = json["explanation"]?.text else { return nil }
    let faults: [JSONValue] = json["faults"]?.elements ?? []
    self.init(sentence, faults: faults.compactMap(\.integer), isConfirmed: json["confirmed"] == true)
  }

  /// The cause as in `results.json`.
  package var json: JSONValue {
    let numbers: [JSONValue] = faults.map { JSONValue($0) }
    return ["explanation": .string(sentence), "faults": .array(numbers), "confirmed": .bool(isConfirmed)]
  }

  package func limited(to failure: FailureSignature) -> FailureCause {
    let subject: String = failure.message.isEmpty ? failure.status : failure.message
    var cause = FailureCause(
      "\(sentence) This explains `\(subject)`.", faults: faults, isConfirmed: isConfirmed)
    cause.failure = failure
    return cause
  }

  package var label: String { isConfirmed ? "Cause: " : "Likely cause: " }

  /// The sentence after its label.
  package var line: String { label + sentence }
}
