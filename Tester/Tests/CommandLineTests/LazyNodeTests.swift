import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import TesterSupport
import Testing

@testable import EddyCommandLine

/// A node that omits a request or a requirement of a challenge must not solve it.
@Suite(.threaded) struct LazyNodeTests {
  struct Attempt: Sendable {
    let challenge: String
    let shortcut: LazyNode.Shortcut
    /// Nil if it solves the challenge.
    let anomaly: String?

    init(_ challenge: String, _ shortcut: LazyNode.Shortcut, _ anomaly: String?) {
      self.challenge = challenge
      self.shortcut = shortcut
      self.anomaly = anomaly
    }
  }

  static let quickAttempts: [Attempt] = [
    Attempt("unique-ids", .asksFirst, "unavailable"),
    Attempt("broadcast-3b", .onlyFirstServes("broadcast"), "rarely-ok"),
    Attempt("txn-6b-healthy", .local, "missing-write"),
    Attempt("lin-kv", .ignores("cas"), "wrong-error"),
    // Without partitions, one copy is enough.
    Attempt("txn-6b-healthy", .sendsOnce, nil),
  ]

  @Test(arguments: quickAttempts) func onlyACompleteNodeSolvesAChallenge(attempt: Attempt) throws {
    let challenge = try require(Challenge.named(attempt.challenge).first)
    let results = try run(challenge, challenge.flags, attempt.shortcut)
    let row = ChallengeTable.Row(challenge, RunFigures(results: results.json))
    let names = results.anomalies.map(\.name)
    let isCorrect = attempt.anomaly == nil
    expectEqual(row.isSolved, isCorrect, "\(results.consoleText)")
    if let anomaly = attempt.anomaly { expectContains(names, anomaly) }
  }

  @Test(arguments: ["3d", "3e"]) func anEfficientBroadcastMustSurvivePartitions(number: String) throws {
    let challenge = try require(Challenge.named(number).first)
    let flags = challenge.flags + challenge.faultFlags + ["--node-count", "5"]
    try expectEqual(run(challenge, flags, .sendsOnce).validity, .invalid)
  }

  /// Only the first of the challenge's partitions, which isolates n0.
  @Test func aFixedLeaderFailsWhenItIsIsolated() throws {
    try checkConsensus(
      hasFixedLeader: true, flags: ["--time-limit", "34", "--fault", "partition n0|n1,n2 3..33"])
  }

  /// - Parameter flags: They override the challenge's flags.
  func checkConsensus(hasFixedLeader: Bool, flags: [String] = []) throws {
    let challenge = try require(Challenge.named("lin-kv").first)
    let flags = challenge.flags + challenge.faultFlags + flags
    let results = try run(challenge, flags, hasFixedLeader ? .asksFirst : .nothing)
    let expected: [String] = hasFixedLeader ? ["stuck-majority"] : []
    expectEqual(results.anomalies.map(\.name), expected)
  }

  @Test(arguments: [
    Attempt("kafka", .ignores("commit_offsets"), "missing-commit"),
    Attempt("lin-kv", .rejects("cas"), "rarely-ok"),
  ])
  func aRuleWithTooFewOperationsIsNamed(attempt: Attempt) throws {
    let rule = try require(attempt.anomaly)
    let result = try checkRules(afterPlainRunOf: attempt.challenge, attempt.shortcut)
    expectEqual(result.validity, .valid)
    expectContains(result.remark, "\(rule) was not fully checked")
  }

  @Test func replicationIsUnknownWithoutFinalReads() throws {
    let result = try checkRules(afterPlainRunOf: "txn-rw-register", .local)
    expectContains(result.reason, "no final read")
  }

  @Test func aNodeThatFailsAllFinalReadsIsUnknown() throws {
    let plan = try SimulationPlan([
      "workload": "txn-rw-register", "seed": "1", "time-limit": "2", "rate": "30", "node-count": "2",
      "challenge-rules": "yes",
    ])
    let shared = LazyNode.State()
    let shortcut = LazyNode.Shortcut.onlyFirstServesReads
    let outcome = plan.run(makeHandler: { _ in LazyNode("txn-rw-register", shortcut, shared) })
    let history = try require(outcome).run.history
    let result = CheckResult(.valid).includingChallengeRules(history, plan.options)
    expectEqual(result.validity, .unknown)
    expectContains(result.reason, "no final `txn` succeeded on n1")
  }

  /// Applies the rules to a short history that has none of their final operations.
  private func checkRules(afterPlainRunOf workload: String, _ shortcut: LazyNode.Shortcut) throws
    -> CheckResult
  {
    let plan = try SimulationPlan([
      "workload": workload, "seed": "1", "time-limit": "2", "rate": "30", "concurrency": "2n",
    ])
    let shared = LazyNode.State()
    let outcome = plan.run(makeHandler: { _ in LazyNode(workload, shortcut, shared) })
    let history = try require(outcome).run.history
    var options = plan.options
    options.hasChallengeRules = true
    return CheckResult(.valid).includingChallengeRules(history, options)
  }

  /// A short run with the challenge's rules.
  private func run(_ challenge: Challenge, _ flags: [String], _ shortcut: LazyNode.Shortcut) throws -> Results
  {
    var texts = ["workload": challenge.workload, "seed": "1"]
    for index in stride(from: 2, to: flags.count, by: 2) {
      texts[String(flags[index].dropFirst(2))] = flags[index + 1]
    }
    for flag in challenge.restrictions { texts[String(flag.dropFirst(2))] = "yes" }
    if texts["fault"] == nil {
      texts["time-limit"] = challenge.workload == "kafka" ? "2" : "3"
      if challenge.workload != "kafka" { texts["rate"] = "150" }
      if texts["nemesis"] != nil { texts["nemesis-interval"] = "0.5" }
    }
    let shared = LazyNode.State()
    let outcome = try SimulationPlan(texts).run(makeHandler: { _ in
      LazyNode(challenge.workload, shortcut, shared)
    })
    return try require(outcome).results
  }
}
