import EddyHistory
import EddyNetwork
import EddyRaftLab
import EddyTiming
import EddyVerdicts
import EddyWire

/// The proof of an example of an anomaly, or the route of a value, as the page's diagram shows it: the same selection
/// as in `messages.svg`.
struct EmbeddedStory {
  let selection: DiagramSelection
  private let name: String
  private let example: Anomaly.Example?
  private let trace: Trace

  /// - Parameter name: The name of the anomaly.
  init(name: String, _ example: Anomaly.Example, _ trace: Trace) {
    self.name = name
    self.example = example
    self.trace = trace
    selection = DiagramSelection(trace, DiagramFilter(example), thinsLogs: true)
  }

  init(_ route: ValueRoute, _ trace: Trace) {
    (name, example, self.trace) = ("one value", nil, trace)
    selection = DiagramSelection(trace, route.filter)
  }

  /// - Parameter indexOfMark: By index of a mark in the recording: its number among those embedded.
  func write(_ indexOfMark: [Int: Int], _ writer: inout JSONWriter) {
    writer.object {
      $0.field("name", name)
      if example == nil { $0.field("isRoute", true) }
      if let value = example?.value?.description ?? selection.value {
        $0.field("value", value.cut(to: EmbeddedRun.textLimit))
      }
      $0.field("proof", example?.operations ?? selection.operations)
      if let answer = selection.wrongAnswer {
        $0.field("blame", trace.recording.history.blame(ofOperation: answer))
      }
      if let failure = selection.failure.flatMap({ indexOfMark[trace.events[$0].subject] }) {
        $0.field("failure", failure)
      }
      if let moment = example?.moment {
        $0.field("moment") { writer in
          writer.object {
            $0.field("time", moment.time.microseconds)
            $0.field("node", moment.node)
            $0.field("changeCount", trace.recording.raft.changeCount(until: moment))
            $0.field("from", selection.window.lowerBound.microseconds)
          }
        }
      }
      if let example { $0.field("irrelevantFaults", trace.recording.faults(irrelevantTo: example)) }
      $0.field("operations", selection.operations)
      $0.field("messages", selection.messages.map { trace.recording.messages[$0].id })
      $0.field("marks", selection.marks.compactMap { indexOfMark[trace.events[$0].subject] })
    }
  }
}
