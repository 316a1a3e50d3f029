import EddyHistory
import EddyRaftLab
import EddyReport
import EddySweeps

/// Finds the plans that would blame every student for the teacher's mistake.
extension GradePlan {
  /// The workloads whose checker measures how long a value takes to reach all nodes.
  private static let timedWorkloads = ["broadcast", "g-set"]

  func checkPassable(isRealTime: Bool) throws(Problem) {
    let total = Grade(submission: "", runs: entries.flatMap { $0.runs(with: .notGraded, "") }).possible
    if let pass, pass < 0 || pass > total {
      throw Problem("\"pass\" is in points, and must be from 0 to the plan's total of \(total.shortest)")
    }
    for entry in entries {
      switch entry {
      case .task(let task):
        try checkLimits(of: task)
        try checkLoad(of: task, isRealTime: isRealTime)
        try checkBounds(for: task.flags, of: task.name)
      case .step(let step):
        for schedule in step.lab.schedules { try checkBounds(for: step.flags(of: schedule), of: step.name) }
      }
    }
  }

  private func checkLimits(of task: Task) throws(Problem) {
    if Self.value(of: ["-w", "--workload"], in: task.flags) != task.workload {
      throw Problem("\(task.name): \"flags\" must not change the challenge's workload, \(task.workload)")
    }
    for figure in Challenge.Figure.allCases {
      guard let bound = task.limits[figure]?.bound else { continue }
      let field = "\(task.name): \"\(figure.key)\""
      if figure == .okFraction {
        if bound < 0 || bound > 1 { throw Problem("\(field) must be from 0 to 1, such as 0.95 for 95%") }
      } else if bound <= 0 {
        throw Problem("\(field) must be greater than 0, because a run must stay below it")
      }
      if figure == .medianLatency || figure == .longestLatency, !Self.timedWorkloads.contains(task.workload) {
        throw Problem("\(field) is measured only for \(Self.timedWorkloads.joined(separator: " and "))")
      }
    }
  }

  private func checkLoad(of task: Task, isRealTime: Bool) throws(Problem) {
    if Self.number("--rate", in: task.flags) == 0 || Self.number("--time-limit", in: task.flags) == 0,
      Self.value(of: ["--raft"], in: task.flags) == nil
    {
      throw Problem(
        "\(task.name): \"flags\" leave no operations to check. Raise --rate or --time-limit above 0")
    }
    if isRealTime, let seconds = Self.number("--time-limit", in: task.flags), seconds >= bounds.time {
      throw Problem(
        "\(task.name): \"time\" must be greater than the \(seconds.shortest) s that a run takes in real time")
    }
  }

  private func checkBounds(for flags: [String], of name: String) throws(Problem) {
    let nodes: Double = Self.number("--node-count", in: flags) ?? 1
    if Double(bounds.processes) < nodes {
      throw Problem("\(name): \"processes\" must be at least \(nodes.shortest), one for each node")
    }
    // Even a node in C needs more than 1 MB.
    if Double(bounds.memory) <= nodes * 1e6 {
      throw Problem(
        "\(name): \"memory\" is in MB for all nodes together, and must be greater than \(nodes.shortest)")
    }
  }

  private static func number(_ flag: String, in flags: [String]) -> Double? {
    value(of: [flag], in: flags).flatMap { flag == "--time-limit" ? TimeText.number($0) : Double($0) }
  }

  /// The value of the last flag with one of these names; empty if it has none, and nil if there is no such flag.
  static func value(of names: [String], in flags: [String]) -> String? {
    for (index, word) in flags.enumerated().reversed() {
      if names.contains(word) { return flags.dropFirst(index + 1).first ?? "" }
      for name in names where word.hasPrefix(name + "=") { return String(word.dropFirst(name.count + 1)) }
    }
    return nil
  }
}
