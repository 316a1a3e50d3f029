import EddyHistory
import EddyTiming
import EddyVerdicts

/// A broken rule or a missed requirement, with its explanation.
struct RaftFinding: Error {
  let name: String
  /// What happened, and then the evidence.
  var facts: [String]
  /// A question that points at the code.
  var question: String
  var moment: Anomaly.Moment?
  /// The nodes' states at ``moment``.
  var cluster: ClusterView?
  var operations: [Int] = []
  /// The indices of the changes whose state lines it rests on.
  var lines: [Int] = []
  /// More such lines, for rules that do not know indices: the last line of a node up to a time.
  private var sources: [(node: Int, time: Instant)] = []
  /// What a leader relied on, the nodes that had not logged it, and how many of them a majority needs.
  var shortfall: (missing: LateLines.Missing, nodes: [Int], needed: Int)?

  init(_ name: String, _ facts: String?..., question: String) {
    self.name = name
    self.facts = facts.compactMap(\.self)
    self.question = question
  }

  init(_ rule: RaftRule, _ facts: String?..., question: String) {
    name = rule.rawValue
    self.facts = facts.compactMap(\.self)
    self.question = "\(question) See section \(rule.section) of the Raft paper."
  }

  init(_ limit: RaftLimit, _ facts: String?..., question: String) {
    name = limit.rawValue
    self.facts = facts.compactMap(\.self)
    self.question = question
  }

  var isMissedLimit: Bool { RaftLimit(rawValue: name) != nil }

  /// Whether a correct node could cause it by printing its lines late.
  var dependsOnTimes: Bool {
    guard let rule = RaftRule(rawValue: name) else { return !sources.isEmpty }
    return rule == .leaderWithoutVotes || RaftRule.needingOrder.contains(rule)
  }

  /// The same finding, quoting the last state lines of some nodes up to a time.
  func resting(on nodes: [Int], at time: Instant) -> RaftFinding {
    var finding = self
    for node in nodes.prefix(LogTable.rowLimit) { finding.sources.append((node, time)) }
    return finding
  }

  /// The same finding at a time of a run, with the nodes' states at that time.
  func at(_ time: Instant, on node: Int, in trace: RaftTrace) -> RaftFinding {
    var finding = self
    finding.moment = Anomaly.Moment(time: time, node: node)
    finding.cluster = ClusterView(trace, at: time)
    return finding
  }

  func citing(_ operations: [Int]) -> RaftFinding {
    var finding = self
    finding.operations = operations
    return finding
  }

  func anomaly(in trace: RaftTrace) -> Anomaly {
    let count: Int = moment?.change.map { $0 + 1 } ?? Int.max
    let cited: [Int] = sources.compactMap { trace.lastLine(of: $0.node, at: $0.time, among: count) }
    let table: [String] = cluster.map { LogTable($0).lines } ?? []
    let quotes = table + trace.quotes(lines + cited)
    let text = (facts + [question]).joined(separator: " ").quoting(quotes)
    var example = Anomaly.Example(text, operations: operations)
    example.moment = moment
    return Anomaly(name, .raft, count: 1, text, examples: [example])
  }
}
