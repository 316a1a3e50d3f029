package import EddyNetwork
package import EddyRun

/// Writes `messages.jsonl` during a run. Records are appended as they complete, which differs from the order
/// of sending.
///
/// After the first error nothing more is written, and the error is kept: a full disk does not end a run.
package final class MessageWriter {
  private let lines: LineWriter

  /// Creates the file, or empties it if it exists.
  init(path: String) { lines = LineWriter(path: path) }

  /// The first error; nil if there was none.
  package var problem: StoreError? { lines.problem }

  /// Appends records, which are written in chunks or by ``flush()``.
  package func append(_ records: some Sequence<MessageRecord>) { lines.append(records) }

  /// Appends records, which are written in chunks or by ``flush()``.
  package func append(_ records: [MessageRecord]) { lines.append(records) }

  /// Appends the records that a run has completed since the last call.
  package func append(newRecordsOf run: TestRun) { lines.append { run.writeRecords(into: &$0) } }

  /// Writes the buffered records.
  package func flush() { lines.flush() }

  /// Writes the buffered records. No records may be appended afterwards.
  package func close() { lines.close() }
}
