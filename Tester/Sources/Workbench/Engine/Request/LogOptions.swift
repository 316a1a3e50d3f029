import EddyHistory
import EddyNetwork
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyTraffic

/// What is shown during a run.
package struct LogOptions {
  package var operations: Bool = false
  /// The standard error of the nodes.
  package var standardError: Bool = false
  package var sentMessages: Bool = false
  package var receivedMessages: Bool = false
  /// All messages and log lines of a simulated run.
  package var transcript: Bool = false
  /// Whether to show no progress.
  package var quiet: Bool = false
  package var verbose: Bool = false

  package init() {}

  /// Prints of a simulated run what `eddy test` prints while it runs, in the order of virtual time.
  func show(_ outcome: SimulationOutcome, on observer: any TestObserver, hasPrintedLog: Bool) {
    let run = outcome.run
    var lines: [(time: Instant, text: String)] = []
    if operations {
      // The history counts time from the beginning of operations.
      lines += run.history.map { (run.origin + ($0.time - .zero), OperationLog.line($0)) }
    }
    if standardError, !hasPrintedLog {
      lines += outcome.log.map { ($0.time, "\(run.options.nodes[$0.node]): \($0.text)") }
    }
    let packets = PacketLog(logsSent: sentMessages, logsReceived: receivedMessages)
    if packets.isOn {
      let messages: [[UInt8]] = run.network.journal.maskedLines
      lines += run.network.journal.events.compactMap { event in
        packets.text(of: event, Message(accepted: messages[event.message]).description).map {
          (event.time, $0)
        }
      }
    }
    let sorted = lines.enumerated().sorted { ($0.element.time, $0.offset) < ($1.element.time, $1.offset) }
    for line in sorted { observer.print(line.element.text) }
  }
}

/// Prints the entries of the history, one per line: `--log-ops`.
///
///     1.234 s  process 3  invoke  broadcast  17
struct OperationLog {
  /// The number of entries printed.
  private var seen = 0

  /// The largest number of characters of a value that are shown.
  private static let valueLimit = 80

  /// Prints the entries added since the last call.
  mutating func update(_ history: History, on observer: any TestObserver) {
    for operation in history[seen...] { observer.print(Self.line(operation)) }
    seen = history.count
  }

  static func line(_ operation: Operation) -> String {
    let process =
      switch operation.process {
      case .client(let number): "process \(number)"
      case .nemesis: "nemesis"
      }
    let seconds = (Double(operation.time.nanoseconds) / 1e9).fixed(3)
    var parts = ["\(seconds) s", process, operation.kind.rawValue, operation.function]
    if let value = operation.value?.description { parts.append(value.shortened(to: valueLimit)) }
    if let error = operation.error {
      let text = [error.name, error.text].compactMap(\.self).joined(separator: ": ")
      parts.append(text.shortened(to: valueLimit))
    }
    return parts.joined(separator: "  ")
  }
}

/// Prints messages as they are sent, received and dropped: `--log-net-send`, `--log-net-recv`.
struct PacketLog {
  let logsSent: Bool
  let logsReceived: Bool

  var isOn: Bool { logsSent || logsReceived }

  /// Prints events, each with its message.
  func print(_ events: [(event: Journal.Event, line: [UInt8])], on observer: any TestObserver) {
    for (event, bytes) in events {
      if let text = text(of: event, String(decoding: bytes, as: UTF8.self)) { observer.print(text) }
    }
  }

  /// The log text of an event, with the line of its message; nil if the event is not shown.
  func text(of event: Journal.Event, _ line: @autoclosure () -> String) -> String? {
    switch event.kind {
    case .sent where logsSent: "sent      \(line())"
    case .received where logsReceived: "received  \(line())"
    case .dropped(let reason) where logsReceived: "dropped by \(reason.rawValue)  \(line())"
    default: nil
    }
  }
}
