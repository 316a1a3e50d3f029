import EddyHistory
import EddyTiming

/// A run's `states.jsonl`, read as a stream: no more of it is kept than a run may record.
struct StateReader {
  /// The name of the file in the directory of a run.
  static let name = "states.jsonl"

  /// The states, in the order of the file.
  private(set) var states = RecordedStates()
  /// Sentences on what is not shown.
  private(set) var notes: [String] = []

  private var chain: StateChain
  private var splitter = FormSplitter()

  /// Reads a file. Whatever follows a record that is cut off is ignored, with a note.
  ///
  /// Throws an error that names the line if a record cannot follow those before it.
  ///
  /// - Parameters:
  ///   - path: The path of the file.
  ///   - nodes: The number of nodes of the run.
  ///   - limit: The memory that the records may take, in bytes. Those beyond it are not kept.
  /// - Complexity: O(length of the file) in time.
  init(path: String, nodes: Int, limit: Int = StateChain.defaultLimit) throws(StoredRunError) {
    chain = StateChain(nodes: nodes, limit: limit)
    let isWhole = try ByteStream(path: path).read { (bytes) throws(StoredRunError) in
      do throws(HistoryFileError) {
        try take(bytes)
      } catch {
        throw StoredRunError("\(path), line \(error.line): \(error.reason)")
      }
    }
    if splitter.isCut || !isWhole {
      notes.append("\(path) is truncated. Later node states are not shown.")
    }
    if let omission = states.omission(since: .zero) { notes.append(omission) }
  }

  private mutating func take(_ bytes: UnsafeRawBufferPointer) throws(HistoryFileError) {
    var (states, chain) = (self.states, self.chain)
    self.states.records = []
    defer { (self.states, self.chain) = (states, chain) }
    try splitter.feed(bytes) { (form) throws(HistoryFileError) in
      guard states.end == nil else { return }
      do {
        let record = try StateRecord(parsing: form.bytes)
        guard record.time >= states.records.last?.time ?? record.time else { throw Disorder() }
        if try chain.take(record) { states.records.append(record) } else { states.end = record.time }
      } catch {
        throw HistoryFileError(line: form.line, reason: "\(error)")
      }
    }
  }

  private struct Disorder: Error, CustomStringConvertible {
    let description = "the timestamp is earlier than the previous state's"
  }
}
