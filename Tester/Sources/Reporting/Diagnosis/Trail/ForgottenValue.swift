import EddyHistory
import EddyNetwork
import EddyTiming
import EddyTraffic
import EddyVerdicts
import EddyWire

/// A value of a set that the node which acknowledged it has lost again, so that it could not pass it on.
struct ForgottenValue {
  /// The messages that ``sentence`` names.
  private(set) var messages: [MessageRecord] = []
  private(set) var sentence: String

  /// Nil if that node has restarted, or if it may never have had the value and another node still has it.
  init?(_ value: LostValue, carriers: [MessageRecord], _ recording: Recording) {
    guard value.key == nil, let node = value.origin, let written = value.written,
      !recording.history.faults.contains(where: { $0.fault.endsNodes && $0.record.victims.contains(node) })
    else { return nil }
    let token = Token(value.text)
    func hasValue(_ read: Operation?) -> Bool {
      token.occurs(in: Array((read?.value?.description ?? "").utf8))
    }
    let reads: [Operation] = recording.history.entries(of: "read", .ok).filter { $0.time > written }
    let own: [Operation] = reads.filter { $0.node == node }
    let isKept: Bool = recording.nodes.contains { name in hasValue(reads.last { $0.node == name }) }
    guard let last = own.last, !hasValue(last), !isKept || own.contains(where: hasValue) else { return nil }
    sentence =
      "\(node) acknowledged \(value.label) at \(written.seconds), but its own last read lacks it, without a restart."
    guard let first = carriers.first(where: { $0.source == node }) else { return }
    let link: [MessageRecord] = recording.messages.filter {
      ($0.source, $0.destination, $0.type) == (node, first.destination, first.type)
    }
    let carrierIDs: Set<Int> = Set(carriers.map(\.id))
    guard let gap = link.firstIndex(where: { $0.id > first.id && !carrierIDs.contains($0.id) }),
      Self.hasWholeSets(link, after: own)
    else { return }
    let (had, lacks): (MessageRecord, MessageRecord) = (link[gap - 1], link[gap])
    let received: [MessageRecord] = recording.messages.filter { (message: MessageRecord) -> Bool in
      message.destination == node && recording.nodes.contains(message.source)
        && message.received.contains(where: (had.sent...lacks.sent).contains)
    }
    messages = [had, lacks] + received.prefix(3)
    sentence +=
      " It still sent the value in \(had.type.asCode) (message \(had.id)). The next one (message \(lacks.id)) lacks it."
    guard !received.isEmpty else { return }
    let names: [String] = received.map { "\($0.type.asCode) from \($0.source) (message \($0.id))" }
    sentence += " In between, \(node) received \(names.enumerated(limit: 3))."
  }

  /// Whether one of a link's messages has had all values of the sender's previous read. A node that sends only new values
  /// rightly leaves out old ones.
  private static func hasWholeSets(_ link: [MessageRecord], after reads: [Operation]) -> Bool {
    reads.prefix(50).contains { (read: Operation) -> Bool in
      guard let values = read.value?.arrayElements, values.count > 1,
        let next = link.first(where: { $0.sent >= read.time })
      else { return false }
      let fields: [UInt8] = Array(Message(accepted: next.line).fieldValues.joined(separator: " ").utf8)
      return values.allSatisfy { Token($0.plainText ?? $0.description).occurs(in: fields) }
    }
  }
}
