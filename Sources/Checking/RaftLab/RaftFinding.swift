import EddyHistory
import EddyTiming
import EddyVerdicts

/// A broken rule or a missed requirement, with its explanation.
struct RaftFinding: Error {
  let name: String
  /// What happened, and then the evidence.
  var facts: [String]
  /// A question that points at the code.
  let question: String
  var moment: Anomaly.Moment?
  /// The nodes' states at ``moment``.
  var cluster: ClusterView?
  var operations: [Int] = []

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

  var anomaly: Anomaly {
    let text = (facts + [question]).joined(separator: " ").quoting(cluster.map { LogTable($0).lines } ?? [])
    var example = Anomaly.Example(text, operations: operations)
    example.moment = moment
    return Anomaly(name, .raft, count: 1, text, examples: [example])
  }
}
