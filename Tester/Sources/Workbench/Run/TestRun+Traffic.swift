import EddyHistory
import EddyNetwork

extension TestRun {
  /// The number of last messages that are inspected to name the largest sender.
  private static let inspectedMessageCount = 1000

  private static let remarkOnChanges = """
    This run uses --drop, --delay or --deliver. If the request or its reply was dropped or delayed, the node \
    is not at fault.
    """

  /// Sentences on the messages that caused a failure; nil for failures that they do not explain.
  func traffic(of cause: RunFailure.Cause) -> String? {
    let details: String?
    switch cause {
    case .messagesInFlight:
      details = context.network.countInFlight().topSender.map { "Of the messages in flight, \($0)." }
    case .endlessExchange, .unreadInput:
      let last = context.network.journal.last(Self.inspectedMessageCount)
      details = last.topSender.map { "Of the last \(last.count.grouped) messages, \($0)." }
    case .noAnswer(let request):
      let patience: String =
        "The timeout was \(options.initTimeout.short)."
        + options.advice(onFlags: " To allow more time, raise --init-timeout.")
      let hasChanges = options.messageChanges != MessageChanges()
      return context.replies.stray?.sentence
        ?? (hasChanges ? Self.remarkOnChanges : request == "init" ? patience : nil)
    default: return nil
    }
    let senders = context.network.journal.senders(nodes: options.nodes, operations: progress.invoked)
    return [senders, details].compactMap { $0 }.joined(separator: " ")
  }
}
