import EddyApplicationCheckers
import EddyVerdicts
import TesterSupport
import Testing

/// The text of a golden file: everything that a checker says about some histories.
private struct Transcript {
  var lines: [String] = []

  var text: String { lines.joined(separator: "\n") }

  mutating func add(_ title: String, _ result: CheckResult) {
    lines.append("# \(title)")
    for anomaly in result.anomalies {
      lines.append(anomaly.isOneCase ? "\(anomaly.name):" : "\(anomaly.name): \(anomaly.explanation)")
      for example in anomaly.examples { lines.append("  \(example.explanation)") }
    }
    if let reason = result.reason { lines.append("Unknown: \(reason)") }
    if let remark = result.remark { lines.append("Remark: \(remark)") }
    lines.append("")
  }

  /// Adds the histories that no checker accepts. `function` is one that the checker supports.
  mutating func addErrors(of checker: any Checker, _ function: String) {
    add("An unsupported function", Cases.unsupportedFunction(checker))
    add("A completion without an invocation", Cases.completionWithoutInvocation(checker, function))
  }
}

/// The wording of the checkers. `make transcripts` updates the golden files.
@Suite(.threaded) struct TranscriptTests {
  @Test func bankTranscript() throws {
    var transcript = Transcript()
    transcript.add("A lost transfer", Cases.lostTransfer)
    transcript.add("No initial balances", BankChecker().check(ops: Cases.noInitialRead))
    transcript.add("A wrong total", BankChecker(total: 100).check(ops: Cases.noInitialRead))
    transcript.addErrors(of: BankChecker(), "transfer")
    let golden = try GoldenFile.text(of: "bank", now: transcript.text)
    expectEqual(transcript.text, golden)
  }

  @Test func mutexTranscript() throws {
    var transcript = Transcript()
    transcript.add("Two holders", Cases.twoHolders)
    transcript.add("A timed-out release that two acquires need", Cases.releaseNeededTwice)
    transcript.add("A release without the owner", Cases.releaseWithoutOwner)
    transcript.addErrors(of: MutexChecker(), "acquire")
    let golden = try GoldenFile.text(of: "mutex", now: transcript.text)
    expectEqual(transcript.text, golden)
  }

  @Test func leaseTranscript() throws {
    var transcript = Transcript()
    transcript.add("An acquire before the lease expires", Cases.lease(takenAt: 1_498, then: "release"))
    transcript.add("A renewal after another owner's acquire", Cases.lease(takenAt: 1_499, then: "renew"))
    transcript.addErrors(of: LeaseChecker(), "acquire")
    let golden = try GoldenFile.text(of: "lease", now: transcript.text)
    expectEqual(transcript.text, golden)
  }

  @Test func longForkTranscript() throws {
    var transcript = Transcript()
    transcript.add("A long fork", Cases.longFork)
    transcript.addErrors(of: LongForkChecker(), "txn")
    let golden = try GoldenFile.text(of: "long-fork", now: transcript.text)
    expectEqual(transcript.text, golden)
  }

  @Test func queueTranscript() throws {
    var transcript = Transcript()
    transcript.add("An empty dequeue before an older message", Cases.emptyDequeueBeforeOlderMessage)
    transcript.addErrors(of: QueueChecker(.exactlyOnce), "enqueue")
    let golden = try GoldenFile.text(of: "queue", now: transcript.text)
    expectEqual(transcript.text, golden)
  }
}
