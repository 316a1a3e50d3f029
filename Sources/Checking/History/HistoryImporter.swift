import EddyTiming
import EddyWire

/// Makes a history from the entries of a file, which may be damaged, truncated or from another tool.
///
/// It checks the preconditions of ``History/append(_:)``, so that a bad file is an error, not a trap.
package struct HistoryImporter {
  package private(set) var history = History()
  /// The number of entries with another index in the file than in the history: a part of the file is missing,
  /// or it was joined from several files.
  package private(set) var renumberedCount = 0
  /// The number of entries with an earlier time than the entry before them. The order of entries decides what came
  /// first; the times are only shown.
  package private(set) var backwardsCount = 0
  /// Whether any entry has an index, as the entries of Eddy and Jepsen have.
  package private(set) var hasIndices = false
  /// The number of completions without an invocation.
  package private(set) var orphanCount = 0
  /// The processes with an open invocation, in a history without processes.
  private var open: Set<Operation.Process> = []
  /// Whether operations of clients name their process; nil before the first.
  private var namesProcesses: Bool?
  /// The number of processes that were made up.
  private var unnamedCount = 0
  /// By process: the key that stands beside the value of its open invocation.
  private var keys: [Operation.Process: RawJSON] = [:]

  package init() {}

  /// Appends an entry. Throws if the fields are incomplete or the process cannot have this entry now.
  package mutating func append(_ fields: consuming UncheckedOperation) throws(MalformedEntry) {
    if fields.process != .nemesis { fields.process = try process(of: fields) }
    let index = fields.index
    if index != nil { hasIndices = true }
    // A completion may lack the value that shows what it is.
    if fields.kind != .invoke, let function = fields.function, let process = fields.process,
      UncheckedOperation.isNameOfTransactions(function), history.openFunction(of: process) == "txn"
    {
      fields.function = "txn"
    }
    if fields.key != nil || !keys.isEmpty { joinKey(to: &fields) }
    if let time = fields.time, !history.isEmpty, time < history.outline(of: history.count - 1).time {
      backwardsCount += 1
    }
    let operation = try fields.operation(
      after: history.isEmpty ? .zero : history.outline(of: history.count - 1).time)
    if operation.isClient {
      let invoked = history.openFunction(of: operation.process)
      if operation.kind == .invoke {
        guard invoked == nil else {
          throw .init(reason: "the process invokes an operation before its previous operation has completed")
        }
        if namesProcesses == false { open.insert(operation.process) }
      } else if let invoked {
        open.remove(operation.process)
        guard invoked == operation.function else {
          throw .init(
            reason: "the process completes \(operation.function), but its open operation is \(invoked)")
        }
      } else {
        orphanCount += 1
      }
    }
    if let index, index != history.count { renumberedCount += 1 }
    _ = history.add(operation)
  }

  /// Makes `[key, value]` of a key that stands beside the value of an operation on a register or a string.
  private mutating func joinKey(to fields: inout UncheckedOperation) {
    guard let process = fields.process, let function = fields.function,
      ["get", "put", "append", "read", "write", "cas"].contains(function),
      let key = fields.key ?? keys[process]
    else { return }
    keys[process] = fields.kind == .invoke ? key : nil
    fields.value = .keyed(fields.value, by: key, function: function)
  }

  /// The process of a client's entry. In a history without processes each operation has its own, so that no order of
  /// processes follows from it, and a completion is that of the only operation that is open.
  private mutating func process(
    of fields: UncheckedOperation
  ) throws(MalformedEntry) -> Operation.Process? {
    guard namesProcesses ?? (fields.process != nil) == (fields.process != nil) else {
      throw .init(reason: "some operations have a \"process\" field and others do not")
    }
    namesProcesses = fields.process != nil
    guard fields.process == nil, let kind = fields.kind else { return fields.process }
    if kind != .invoke, !open.isEmpty {
      guard open.count == 1 else {
        throw .init(
          reason:
            "this completion matches \(open.count) open operations. Add a \"process\" field to every operation"
        )
      }
      // Any order: there is only one.
      return open.first
    }
    defer { unnamedCount += 1 }
    return .client(unnamedCount)
  }
}
