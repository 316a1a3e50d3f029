import EddyHistory
package import EddyTiming

/// Where two runs diverge: the first thing that one has and the other has not.
///
/// The steps of a simulated run are the sends, deliveries and losses of its messages and the entries of its history, in
/// the order of time. Two steps are the same if time, number and content are.
///
/// Runs in real time have other instants and another order of messages each time, even from the same seed. Of them only
/// what clients saw is compared, operation by operation in the order of their invocations, without times.
package struct RunDifference: Sendable {
  /// One of the two runs, as far as they part.
  package struct Side: Sendable {
    /// The run's step at the difference, in words; nil if it ends before.
    package let next: String?
    /// The time of this step.
    package let time: Instant?
  }

  /// The last step, or operation, that both have, in words; nil if they part at their beginning.
  package let last: String?
  /// The number of steps, or of operations, that both have.
  package let commonCount: Int
  package let sides: [Side]
  /// Whether only what clients saw is compared.
  let isOfClients: Bool

  /// The instant of the difference: that of the earlier of the two sides; nil if the runs are equal.
  package var time: Instant? { sides.compactMap(\.time).min() }

  /// Whether all that is compared is the same in both.
  package var isEmpty: Bool { sides.allSatisfy { $0.next == nil } }

  /// The difference in sentences.
  ///
  /// - Parameter names: The names of the two runs.
  package func words(_ names: (String, String)) -> String {
    let scope =
      isOfClients
      ? [
        """
        Real-time runs always differ in timing and message order, so only client operations are \
        compared.
        """
      ]
      : []
    let equal = isOfClients ? "The client histories are identical" : "The runs are identical"
    let count = commonCount.counted(isOfClients ? "operation" : "step")
    guard !isEmpty else {
      return (scope + ["\(equal) (\(count) each)."]).joined(separator: "\n")
    }
    let beginning =
      last.map { "\(equal) for \(count). Last in common: \($0)." }
      ?? "The runs differ from the start."
    let rest = zip([names.0, names.1], sides).map { name, side in
      side.next.map { "Next in run \(name): \($0)." } ?? "Run \(name) ends there."
    }
    return (scope + [beginning] + rest).joined(separator: "\n")
  }
}

// MARK: - Simulated runs

extension RunDifference {
  /// Whether two runs do something at the same time. Times count from the end of the setup, so a longer setup shifts even
  /// what precedes the difference.
  ///
  /// - Parameter lead: The nanoseconds by which the setup of the first run is longer.
  package static func isSame(_ first: Instant, _ second: Instant, lead: Int) -> Bool {
    first == second || (min(first, second) <= Instant.zero && first.nanoseconds &+ lead == second.nanoseconds)
  }

  /// Compares two simulated runs.
  init(_ a: RunSteps, _ b: RunSteps, lead: Int = 0) {
    var common = 0
    while common < min(a.all.count, b.all.count), a.isSame(common, as: b, lead: lead) { common += 1 }
    self.init(
      last: common > 0 ? a.words(a.all[common - 1]) : nil, commonCount: common,
      sides: [a.side(common, beside: b), b.side(common, beside: a)], isOfClients: false)
  }
}

// MARK: - Runs in real time

extension RunDifference {
  /// Compares what the clients of two runs saw.
  ///
  /// - Complexity: O(length of both histories).
  init(ofClients first: Recording, _ second: Recording) {
    let (a, b) = (ClientOperation.list(first.history), ClientOperation.list(second.history))
    let common = zip(a, b).prefix { $0.0.isSame(as: $0.1) }.count
    func side(_ own: [ClientOperation], _ other: [ClientOperation]) -> Side {
      guard common < own.count else { return Side(next: nil, time: nil) }
      let isInvokedAlike = common < other.count && own[common].isInvoked(as: other[common])
      return Side(
        next: own[common].words(beside: other.dropFirst(common).first),
        time: own[common].time(isInvokedAlike: isInvokedAlike))
    }
    self.init(
      last: common > 0 ? a[common - 1].words(beside: nil) : nil, commonCount: common,
      sides: [side(a, b), side(b, a)],
      isOfClients: true)
  }
}
