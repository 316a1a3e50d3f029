package import EddyHistory
import EddyNetwork
import EddyTiming
import EddyWire

// Remarks on a run beside its verdict, for the author of the node.

extension TestRun {
  /// Sentences about lines that break the protocol, about mistakes of nodes that clients ignore, and about operations that no client was free to invoke.
  public var remarks: [String] { notes.map(\.text) }

  /// ``remarks`` with their codes.
  package var notes: [Diagnostic] {
    let others: [Diagnostic] =
      ([context.replies.repeated, remarkOnForgotten, remarkOnWaiting] + remarksOnQueues)
      .compactMap { $0 }
    return oddLines.remarks(onRead: true) + notesOnMistakes + others + remarksOnEvents
  }

  /// Those of ``remarks`` that say why replies did not reach their clients.
  package var mistakes: [String] { notesOnMistakes.map(\.text) }

  private var notesOnMistakes: [Diagnostic] {
    let isAnyUnanswered = progress.failed + progress.indeterminate > 0
    let hint: Diagnostic? = hintOnNodes.flatMap {
      remarkOnForgotten == nil ? nil : Diagnostic.note(.outsideVirtualTime, $0)
    }
    return oddLines.remarks(onRead: false)
      + [
        context.replies.stray?.note, isAnyUnanswered ? unfinishedReply : nil,
        hint,
      ].compactMap(\.self)
  }

  /// A sentence on requests that never got a reply, if nothing disturbed the nodes by then.
  private var remarkOnForgotten: Diagnostic? {
    guard options.messageChanges == MessageChanges(), context.replies.hasUnanswered,
      context.replies.stray == nil,
      oddLines.firstUnread == nil, unfinishedReply == nil
    else { return nil }
    return context.replies.forgotten(before: history.faults.first?.start)
  }

  private var waitingTime: Duration { workloadDriver?.clients.waitingTime ?? .zero }

  /// Whether clients waited for answers during more than half of the time limit. Then a higher rate changes nothing.
  private var isWaiting: Bool { waitingTime * 2 > options.timeLimit }

  /// What would give a run like this more operations.
  var adviceForMoreOperations: String {
    isWaiting
      ? "Clients spent most of the time waiting for replies."
        + options.advice(onFlags: " Increase --concurrency or --time-limit, or lower --latency.")
      : options.advice(onFlags: "Increase --rate or --time-limit.")
  }

  private var remarkOnWaiting: Diagnostic? {
    let (waited, limit) = (waitingTime, options.timeLimit)
    guard isWaiting else { return nil }
    return Diagnostic.note(
      .waitingClients,
      """
      Fewer operations ran than --rate specifies. For \(waited.short) of \(limit.short), operations were due \
      but all clients were waiting for replies.
      """)
  }

  /// How full the queues of `--capacity` and `--bandwidth` were.
  private var remarksOnQueues: [Diagnostic?] {
    [
      network.queue.map { remark(on: $0.usage, of: .capacity, in: "the network's queue") },
      network.links.flatMap { links in
        // Every message spends some time there.
        let isUsual: Bool = links.usage.longestWait > .zero && links.usage.longestWait < .seconds(1)
        return isUsual ? nil : remark(on: links.usage, of: .bandwidth, in: "the queue of a link")
      },
    ]
  }

  private func remark(on usage: QueueUsage, of option: PlanOption, in queue: String) -> Diagnostic {
    guard usage.longestWait > .zero else {
      return Diagnostic.note(
        .unusedCapacity,
        "--\(option.name) had no effect, because the nodes sent no messages to each other or to a Maelstrom service.",
        about: option.name)
    }
    let backlog: Duration = usage.lastDeparture - now
    let end: String =
      backlog < .seconds(1)
      ? "" : " At the end the network was still overloaded, with a backlog of \(backlog.short)."
    return Diagnostic.note(
      .networkQueue, "Messages waited up to \(usage.longestWait.short) in \(queue).\(end)",
      about: option.name, end.isEmpty ? "drained" : "overloaded")
  }

  /// Notes how a node's output ends if its last line has no newline. The driver calls it at the end of the run.
  package func noteUnfinishedLine(_ line: [UInt8], of node: Int) {
    let text = String(decoding: line, as: UTF8.self)
    guard unfinishedReply == nil, text.contains("in_reply_to") else { return }
    unfinishedReply = Diagnostic.note(
      .unfinishedLine,
      """
      The last output of \(options.nodes[node]) does not end with a newline, so it is not a complete \
      message. End each message with a newline. The incomplete line:
      """.quoting([text.shortened(to: 200)]), about: options.nodes[node],
      text.shortened(to: 200).withoutQuantities)
  }
}
