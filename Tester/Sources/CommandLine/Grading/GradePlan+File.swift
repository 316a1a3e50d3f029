import EddyDigest
import EddyHistory
import EddyRaftLab
import EddySweeps

/// The fields of a plan's JSON file.
extension GradePlan {
  struct File: Decodable {
    enum CodingKeys: String, CodingKey, CaseIterable {
      case name, challenges, seeds, secret, runs, time, memory, processes, disk, pass, build, visible
      case buildNetwork = "build-network"
      case buildTime = "build-time"
      case electionTimeout = "election-timeout"
    }

    static let keys = CodingKeys.allCases.map(\.rawValue)
    var name: String?
    var challenges: [Item]
    var seeds: [UInt64]?
    var secret: String?
    var runs: Int?
    var time: Double?
    var memory: Double?
    var processes: Double?
    var disk: Double?
    var electionTimeout: Int?
    var pass: Double?
    var build: String?
    var buildTime: Double?
    var buildNetwork: Bool?
    var visible: [String]?

    /// The seeds of a task: the first of those given, or drawn from the secret and the task's name, so that nobody without the secret
    /// knows them before.
    func seeds(of task: String, _ runs: Int) -> [UInt64] {
      guard let secret else { return Array((seeds ?? Array(1...UInt64(runs))).prefix(runs)) }
      return (1...runs).map { run in
        let hash = SHA256(Array("\(secret)\n\(task)\n\(run)".utf8)).bytes
        return hash.prefix(4).reduce(0) { $0 << 8 | UInt64($1) }
      }
    }
  }

  struct Item: Decodable {
    enum CodingKeys: String, CodingKey, CaseIterable {
      case challenge, name, flags, points, limits, runs
      case limitPoints = "limit-points"
      case electionTimeout = "election-timeout"
    }

    static let keys = CodingKeys.allCases.map(\.rawValue)
    var challenge: String?
    var name: String?
    var flags: [String]?
    var points: Double
    var limits: [String: Double]?
    var runs: Int?
    var limitPoints: Double?
    var electionTimeout: Int?

    var steps: [RaftStep] { challenge.map(RaftStep.named) ?? [] }

    private var place: String { name ?? challenge ?? "a challenge" }

    /// What the grader skips because of the flags.
    var warnings: [Diagnostic] {
      var warnings: [Diagnostic] = []
      guard let challenge else { return warnings }
      for one in Challenge.named(challenge) where faultFlags(of: one) != one.faultFlags {
        let text = """
          \(place): the challenge's second run, with added partitions, is skipped, because "flags" choose the faults \
          or the nodes. To include it, also list the challenge without those flags.
          """
        warnings.append(Diagnostic.warning(.skippedPartitions, text, about: place))
      }
      return warnings
    }

    func entries(of file: File) throws(Problem) -> [Entry] {
      for (key, value) in [("points", points), ("limit-points", limitPoints ?? 0)]
      where !(0..<1e6).contains(value) {
        throw Problem("\(place): \"\(key)\" must be from 0 to 1000000")
      }
      for flag in ["--seed", "--seeds", "--store", "--"]
      where GradePlan.value(of: [flag], in: flags ?? []) != nil {
        throw Problem("\(place): \"flags\" must not contain \(flag), which 'eddy grade' sets")
      }
      let runs = runs ?? file.runs ?? file.seeds?.count
      if let runs, !(1...1000).contains(runs) { throw Problem("\(place): \"runs\" must be from 1 to 1000") }
      if let runs, let seeds = file.seeds, runs > seeds.count {
        throw Problem("\(place): \"runs\" is \(runs), but \"seeds\" lists only \(seeds.count)")
      }
      guard steps.isEmpty else { return [.step(try step(of: file, runs: runs))] }
      for (key, isGiven) in [
        ("limit-points", limitPoints != nil), ("election-timeout", electionTimeout != nil),
      ] where isGiven {
        throw Problem("\(place): \"\(key)\" applies only to steps of the Raft lab")
      }
      return try tasks(of: file, runs: runs ?? 3).map(Entry.task)
    }

    private func step(of file: File, runs: Int?) throws(Problem) -> GradedStep {
      guard steps.count == 1, let step = steps.first else {
        throw Problem("\(place): list each step with its points, from raft-1 to raft-\(steps.count)")
      }
      guard limits == nil else {
        throw Problem("\(place): \"limits\" does not apply to a Raft step, whose limits are fixed")
      }
      if limitPoints != nil, !step.schedules.contains(where: \.isLimit) {
        throw Problem("\(place): this step has no limits on speed or size. Remove \"limit-points\"")
      }
      let timeout = electionTimeout ?? file.electionTimeout ?? RaftStep.standardElectionTimeout
      let range = RaftStep.electionTimeouts
      guard range.contains(timeout) else {
        throw Problem(
          "\(place): \"election-timeout\" must be from \(range.lowerBound) to \(range.upperBound) ms")
      }
      var result = GradedStep(
        name: name ?? step.name, lab: step, points: points, limitPoints: limitPoints,
        electionTimeout: timeout, addedFlags: flags ?? [])
      for schedule in step.schedules {
        let count = runs ?? schedule.seedCount
        let seeds = file.seeds(of: "\(step.name) \(schedule.name)", count + ScheduleRun.spareSeedCount)
          .uniqued()
        result.seeds.append(Array(seeds.prefix(count)))
        result.spareSeeds.append(Array(seeds.dropFirst(count)))
      }
      return result
    }

    private func tasks(of file: File, runs: Int) throws(Problem) -> [Task] {
      guard let challenge else {
        guard let name, let flags, let workload = Self.workload(flags) else {
          throw Problem(
            """
            \(place) requires either \"challenge\" (such as 3d), or both \"name\" and \"flags\" (including \
            -w)
            """
          )
        }
        return [try task(name, flags, [:], workload, file.seeds(of: name, runs), share: 1)]
      }
      let chosen = Challenge.named(challenge)
      guard !chosen.isEmpty else { throw Problem("unknown challenge \(challenge)") }
      var tasks: [Task] = []
      for one in chosen {
        let name = name ?? (chosen.count > 1 ? one.name : challenge.lowercased())
        var task = try task(
          name, one.flags + (flags ?? []), one.limits, one.workload, file.seeds(of: one.name, runs),
          share: chosen.count, searchFlags: Challenge.searchFlags)
        task.restrictions = one.restrictions
        task.faultFlags = faultFlags(of: one)
        tasks.append(task)
      }
      return tasks
    }

    /// None if the plan chooses its own faults, or nodes that the challenge's faults do not fit.
    private func faultFlags(of challenge: Challenge) -> [String] {
      let own: [String] = flags ?? []
      guard GradePlan.value(of: ["--nemesis", "--fault", "--nodes"], in: own) == nil else { return [] }
      let standard = GradePlan.value(of: ["--node-count"], in: challenge.flags)
      let count = GradePlan.value(of: ["--node-count"], in: challenge.flags + own)
      let fits: Bool = challenge.hasScriptedFaults ? count == standard : count != "1"
      return fits ? challenge.faultFlags : []
    }

    private func task(
      _ name: String, _ flags: [String], _ standard: [Challenge.Figure: Challenge.Limit], _ workload: String,
      _ seeds: [UInt64], share: Int, searchFlags: [String] = []
    ) throws(Problem) -> Task {
      var all = standard
      for (key, value) in (limits ?? [:]).sorted(by: { $0.key < $1.key }) {
        guard let figure = Challenge.Figure.allCases.first(where: { $0.key == key }) else {
          let known = Challenge.Figure.allCases.map(\.key).joined(separator: ", ")
          throw Problem("\(name): unknown limit \"\(key)\". Valid limits: \(known)")
        }
        all[figure] = figure == .okFraction ? .atLeast(value) : .below(value)
      }
      // A limited latency is measured under the conditions of the challenge's page.
      let isTimed = all[.medianLatency] != nil || all[.longestLatency] != nil
      return Task(
        name: name, flags: flags, simulationFlags: flags + (isTimed ? [] : searchFlags), limits: all,
        seeds: seeds,
        pointsPerRun: points / Double(seeds.count * share), workload: workload)
    }

    private static func workload(_ flags: [String]) -> String? {
      GradePlan.value(of: ["-w", "--workload"], in: flags)
    }
  }
}

extension Challenge.Figure {
  /// Its name in a plan.
  var key: String {
    switch self {
    case .messagesPerOperation: "messages-per-operation"
    case .medianLatency: "median-latency"
    case .longestLatency: "longest-latency"
    case .okFraction: "ok-fraction"
    }
  }
}
