package import EddyHistory
package import EddyRun

/// Writes `history.jsonl` during a run, so that a run whose process is killed leaves what had happened until then.
///
/// After the first error nothing more is written, and the error is kept: a full disk does not end a run.
package final class HistoryWriter {
  private let lines: LineWriter
  /// The number of entries appended.
  private var count = 0

  /// Creates the file, or empties it if it exists.
  init(path: String) { lines = LineWriter(path: path, masking: .data) }

  /// The first error; nil if there was none.
  package var problem: StoreError? { lines.problem }

  /// Appends the entries that the history has got since the last call.
  package func append(newEntriesOf history: History) {
    lines.append(history[count...])
    count = history.count
  }

  /// Appends the entries that the run's history has got since the last call.
  package func append(newEntriesOf run: TestRun) {
    lines.append { run.writeHistory(from: count, into: &$0) }
    count = run.history.count
  }

  /// Writes the buffered entries.
  package func flush() { lines.flush() }

  /// Writes the buffered entries. Nothing may be appended afterwards.
  package func close() { lines.close() }
}
