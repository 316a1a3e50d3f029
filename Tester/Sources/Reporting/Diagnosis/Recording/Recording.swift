public import EddyHistory
public import EddyNetwork
package import EddyRaftLab
package import EddyTiming
import EddyTraffic
import EddyWire

/// The data of a run that reports and diagrams show: nodes, history, messages and logs.
///
/// All times are relative to the start of operations, as in the history. A recording is made from a finished
/// run or from its files.
public struct Recording: Sendable {
  /// The names of the nodes, in the order of the cluster.
  public var nodes: [String]
  /// The number of client threads. Thread `p % concurrency` runs process `p`.
  public var concurrency: Int
  public var history: History
  /// The messages, in the order of their sends.
  public var messages: [MessageRecord]
  /// The log lines of each node, in the order of ``nodes``.
  public var logs: [[String]]
  /// The log lines with a known time.
  public var marks: [LogLine]
  /// The nodes' states after each step that changed them, in the order of time. Empty if they were not recorded.
  public var states: [StateRecord] = []
  /// The syncs, the full periods and the losses of power of the nodes' disks, in the order of time.
  package var disks = DiskRecord()
  /// What programs have asserted and said, and how commands have ended.
  package var testRecord = TestRecord()
  /// The Raft states that the nodes have logged.
  package var raft = RaftTrace()
  /// The evidence that the run's driver has recorded; nil if it is not known.
  package var evidence: Evidence?
  /// The name of the project whose services the nodes are; nil if they are none.
  package var project: String?
  /// Sentences about missing messages and states.
  public var notes: [String] = []
  /// Set if the stored log is damaged. ``notes`` has its text too.
  package var warningOnLog: Diagnostic?
  /// The numbers of the faults that were left out of the run with `--without-faults`: the history does not have them.
  package var skippedFaults: Set<Int> = []
  /// The numbers that the nemesis gave the faults of the history; empty if they are not known.
  package var injectedNumbers: [Int?] = []
  /// When the run was aborted; nil if it was not, or if that is not known.
  package var abortTime: Instant?
  /// Why the run was aborted; nil if it was not.
  package var abortReason: String?
  /// Which node aborted the run, and how; nil if none did.
  package var abortCause: AbortCause?
  /// Nil if the run was not aborted, or was read from its files.
  package var abortKind: AbortKind?
  /// What to say of a failure that needs no fault. It is not stored.
  package var simulationHint: [String] = []

  public init(
    nodes: [String], concurrency: Int, history: History, messages: [MessageRecord], logs: [[String]] = [],
    marks: [LogLine] = []
  ) {
    precondition(concurrency > 0, "the concurrency must be positive")
    self.nodes = nodes
    self.concurrency = concurrency
    self.history = history
    self.messages = messages.labellingHTTPBodies().maskingConnections()
    self.logs = logs
    self.marks = marks
  }

  /// The number of each fault of the history, as `--without-faults` takes it. A node that exited after a disk error cannot be
  /// left out, and gets a number after those of the injected faults.
  package var faultNumbers: [Int] {
    let injected = injectedNumbers.count == history.faults.count ? injectedNumbers : numbersByPosition
    var next = (injected.compactMap(\.self) + skippedFaults).max() ?? -1
    return injected.map { number in
      if number == nil { next += 1 }
      return number ?? next
    }
  }

  /// The numbers for a history that was stored without them.
  private var numbersByPosition: [Int?] {
    var numbers = (0...).lazy.filter { !skippedFaults.contains($0) }.makeIterator()
    return history.faults.map { $0.record.isInjected ? numbers.next() : nil }
  }

  /// The index in ``messages`` of the message with this `id`; nil if the recording lacks it. O(log n).
  package func index(ofMessage id: Int) -> Int? {
    let index = messages.partitioningIndex { $0.id >= id }
    return index < messages.count && messages[index].id == id ? index : nil
  }

  /// Whether messages of a type say nothing but that programs have a connection.
  package static func isRoutine(_ type: String) -> Bool { type.hasPrefix("tcp ") && type != "tcp reset" }

  /// The word for a node in messages: the nodes of a Compose test are services.
  package var nodeNoun: String { project == nil ? "node" : "service" }

  /// Whether the recording has every message of the run: their numbers have no gap. It has none of a run of Maelstrom.
  var hasAllMessages: Bool { messages.last.map { $0.id + 1 == messages.count } ?? false }
}

extension History {
  /// A sentence with the requested faults that never occurred; nil if all did.
  ///
  /// A verdict does not cover faults that never occurred. A partition that separates no nodes, as with one
  /// node, counts as never occurred.
  public func missingFaults(among requested: [Fault]) -> String? {
    var happened: Set<Fault> = []
    for interval in faults where interval.record.isEffective { happened.insert(interval.fault) }
    let missing = requested.filter { !happened.contains($0) }.map(\.rawValue)
    guard !missing.isEmpty else { return nil }
    return "Requested faults that never occurred: \(missing.joined(separator: ", "))."
  }
}
