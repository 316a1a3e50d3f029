package import EddyTiming
import EddyWire

/// Why a history that was made of lines may differ from what has happened.
///
/// Each is an entry of the nemesis with a sentence as its value, so that a stored run is checked as the run was.
package enum LineAmbiguity: String, Sendable {
  /// A line is missing in the history, or may be paired with another one than its own. No verdict is certain.
  case unusable = "unusable-line"
  /// Operations are paired rightly, but one client's may have several process numbers, or several clients' one.
  case mixedClients = "mixed-clients"
  /// The order of the entries at this time is not known.
  case sameTime = "same-time"
  /// Operations are in a file that was not read, or in the missing end of a file. No verdict is certain.
  case missingInput = "missing-input"
  /// The order of the entries may be wrong, as after a clock was set back. The sentence follows "in the order".
  case uncertainOrder = "uncertain-order"
  /// The times of the entries give another order than they have. The sentence follows "in the order of".
  case contradictingTimes = "contradicting-times"

  package func entry(_ sentence: String, at time: Instant) -> Operation {
    Operation(
      time: time, process: .nemesis, kind: .info, function: rawValue, value: RawJSON(string: sentence))
  }

  /// The sentences of its entries in a history. O(length of the history).
  package func sentences(in history: History) -> [String] {
    entries(in: history).compactMap { $0.value?.string }
  }

  /// Its entries in a history. O(length of the history).
  package func entries(in history: History) -> [Operation] {
    history.entries { !$0.isClient }.filter { $0.function == rawValue }
  }
}
