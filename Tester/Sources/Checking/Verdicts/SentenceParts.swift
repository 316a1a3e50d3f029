import EddyHistory
import EddyTiming
import EddyWire

// Names of operations, values and times in the sentences of an anomaly.

extension Operation {
  /// The operation with its value, such as "`broadcast` of 7 on n3 at 1.204 s (operation 17)".
  package var sentence: String { "`\(function)`\(value == nil ? "" : " of \(phrase)") \(whereAndWhen)" }

  /// Node, time and index, such as "on n3 at 1.204 s (operation 17)".
  package var whereAndWhen: String {
    (node.map { "on \($0) " } ?? "")
      + (hasTime ? "at \(time.seconds) (operation \(index))" : "at operation \(index)")
  }

  /// The value, shortened to fit a sentence.
  package var shortValue: String { value?.excerpt ?? "nothing" }

  /// The same, but a transaction by its micro-operations, as code.
  package var phrase: String { transactionText.map { "`\($0.shortened(to: 200))`" } ?? shortValue }
}

extension RawJSON {
  /// The value's text, shortened to fit a sentence.
  package var excerpt: String { description.shortened(to: 80) }
}
