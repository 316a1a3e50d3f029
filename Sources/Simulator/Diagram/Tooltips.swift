import EddyNetwork
package import EddyRecords
import EddyTiming
import EddyWire

/// The maximum number of characters of a payload, a value or a log line in a tooltip.
package let payloadLimit = 400

private func excerpt(_ text: String) -> String { text.excerpt(limit: payloadLimit) }

extension MessageRecord {
  /// Type, sender, receiver, times and payload of a message.
  package var tooltip: String {
    var lines = ["\(type)  \(source) → \(destination)", "sent \(sent.clock)"]
    for time in received { lines.append("received \(time.clock), after \((time - sent).short)") }
    for drop in dropped {
      lines.append("lost \(drop.time.clock): \(drop.reason.explanation(mayBeCut: isSegment))")
    }
    if received.isEmpty, dropped.isEmpty { lines.append("never received") }
    lines.append(excerpt(String(decoding: line, as: UTF8.self)))
    return lines.joined(separator: "\n")
  }
}

extension Journal.DropReason {
  /// - Parameter mayBeCut: Whether a fault such as `reset` may have discarded the message, which is recorded as a loss.
  package func explanation(mayBeCut: Bool) -> String {
    switch self {
    case .partition: "the receiver was cut off by a partition"
    case .loss: mayBeCut ? "packet loss, or a fault that ended the connection" : "random packet loss"
    case .down: "the receiver was down"
    case .request: "dropped by --drop"
    }
  }
}

extension Operation {
  /// All fields of an operation.
  package func tooltip(_ completion: Operation?) -> String {
    var lines = ["operation \(index): \(function)\(isFinal ? " (final)" : "")"]
    if let value { lines[0] += " " + excerpt(value.readable) }
    if case .client(let process) = process {
      lines.append(
        "by process \(process)\(node.map { " on \($0)" } ?? "")\(client.map { ", as \($0)" } ?? "")")
    }
    lines.append("invoked \(time.clock)")
    guard let completion else { return (lines + ["never completed"]).joined(separator: "\n") }
    lines.append(
      "\(completion.kind.rawValue) \(completion.time.clock), after \((completion.time - time).short) (entry \(completion.index))"
    )
    if let error = completion.error { lines.append("\(error)") }
    if completion.kind == .ok, let result = completion.value, result != value {
      lines.append("→ " + excerpt(result.readable))
    }
    return lines.joined(separator: "\n")
  }
}
