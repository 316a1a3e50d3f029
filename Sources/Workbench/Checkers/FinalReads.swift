package import EddyHistory
import EddyTiming

/// The last successful read of each node after a run has come to rest.
///
/// Those are the reads that the history marks as final. If it marks none, as many tools do not, they are the reads
/// that began after every add had ended and after a rest.
struct FinalReads {
  /// The time that nodes get to learn what others know, if the history marks no read as final. Maelstrom waits for 10 s
  /// before its final reads, and marks only some of them.
  fileprivate static let rest = Duration.seconds(5)

  /// The indices of invocation and completion, in the order of the completions. Without the names of nodes there is one
  /// read for each process.
  private(set) var latest: [(invocation: Int, completion: Int)] = []

  /// - Parameter rest: The time between the last add and the final reads, where no read is marked.
  /// - Complexity: O(length of the history).
  init(_ history: History, add: String, read: String, after rest: Duration = Self.rest) {
    let isMarked = history.entries { $0.isClient && $0.isFinal }.contains { $0.function == read }
    let lastAdd = isMarked ? nil : history.last { $0.isClient && $0.function == add }
    var latest: [Reader: (invocation: Int, completion: Int)] = [:]
    // Where reads are marked, one of the two entries of each is.
    let ends = history.entries { end in
      end.isClient && end.kind == .ok
        && (!isMarked || end.isFinal || end.partner.map { history.outline(of: $0).isFinal } ?? false)
    }
    for completion in ends where completion.function == read {
      guard let invocation = history.invocation(of: completion) else { continue }
      if let lastAdd {
        guard invocation.index > lastAdd.index, invocation.time - lastAdd.time >= rest else { continue }
      }
      let reader = completion.node.map { Reader.node($0) } ?? .process(completion.process)
      guard latest[reader].map({ $0.invocation < invocation.index }) ?? true else { continue }
      latest[reader] = (invocation.index, completion.index)
    }
    self.latest = latest.values.sorted { $0.completion < $1.completion }
  }

  /// Whose state a read shows.
  private enum Reader: Hashable {
    case node(String)
    case process(Operation.Process)
  }
}

extension History {
  /// Whether the history of a set, a counter or a log ends before its final operations are over.
  ///
  /// A read is final if it is marked so, or begins 5 s after the last add. A log is polled again and again until all has been
  /// seen, so its polls must go on for another 5 s.
  package var endsEarly: Bool {
    let changes: Set = ["add", "broadcast", "send"]
    guard let change = last(where: { $0.isClient && changes.contains($0.function) }) else { return false }
    let finals = self[change.index...].filter { entry in
      entry.isClient && ["read", "poll"].contains(entry.function)
        && (entry.isFinal || entry.kind == .invoke && entry.time - change.time >= FinalReads.rest)
    }
    guard let first = finals.first, let last = finals.last else { return true }
    return change.function == "send"
      ? last.time - first.time < FinalReads.rest : !finals.contains { partner(of: $0.index) != nil }
  }
}
