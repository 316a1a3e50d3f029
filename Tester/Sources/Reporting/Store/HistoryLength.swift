import EddyHistory
import EddyWire

/// The number of lines that Eddy wrote to `history.jsonl`. A file that is cut between two lines looks complete without it.
enum HistoryLength {
  /// The field of `options.json` that holds the number.
  static let option = "history-lines"

  /// Reports a history that has fewer lines than `options.json` says. Nil if it is complete, or if no length is stored.
  static func truncation(of history: History, _ options: JSONValue?) -> Evidence.Item? {
    guard let length = options?[option]?.integer, history.count < length else { return nil }
    return Evidence.Item(
      .input, "stored history", count: 0, need: .everyRun,
      gap: "The run's history is truncated: it has \(history.count.grouped) of \(length.counted("line")). "
        + "Copy the run again. To check only these lines, pass the history file with --workload or --check.")
  }
}
