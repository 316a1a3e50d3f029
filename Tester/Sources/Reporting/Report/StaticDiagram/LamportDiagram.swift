import EddyHistory
import EddyTiming
import EddyWire

/// A Lamport diagram of a run, or of the part that a filter selects.
///
/// Every node and every client is a lane, and time runs downwards. Every message is an arrow from its send to
/// its receipt; a lost message ends in a cross. An operation is a box on its client's lane, a fault is a
/// tint, and a log line is a mark on its node's lane. Tooltips show the details. The head of the diagram
/// counts what it omits.
///
///     let diagram = LamportDiagram(recording, filter: DiagramFilter(around: [17]))
///     diagram.svg
///
/// - Complexity: O(n log n) in the messages of the recording.
package struct LamportDiagram: Sendable {
  /// A number of messages, operations or log lines that the picture omits, and why.
  package struct Omission: Hashable, Sendable, CustomStringConvertible {
    package enum Subject: String, Sendable {
      case message
      case operation
      case logLine = "log line"
    }

    package var count: Int
    package var subject: Subject
    /// The reason, worded to follow the count and the noun.
    package var reason: String

    package var description: String { "\(count.counted(subject.rawValue)) \(reason)" }
  }

  /// The items that the picture omits, as its head lists them.
  package let omissions: [Omission]
  /// The number of messages drawn.
  package let messageCount: Int
  private let picture: DiagramPicture
  private let hasRaftStates: Bool

  package init(_ recording: Recording, filter: DiagramFilter = DiagramFilter()) {
    self.init(Trace(recording), filter: filter)
  }

  init(_ trace: Trace, filter: DiagramFilter) {
    let selection = DiagramSelection(trace, filter, thinsLogs: filter.from == nil && filter.to == nil)
    omissions = selection.omissions
    messageCount = selection.messages.count
    let raft = RaftMarks(trace, selection)
    hasRaftStates = raft != nil
    picture = DiagramDrawing(trace, selection, raft: raft).picture
  }

  /// The picture as an SVG file, with colours for light and dark backgrounds.
  package var svg: String {
    picture.svg(stylesheet: hasRaftStates ? Stylesheet.raftDiagramFile : Stylesheet.diagramFile) + "\n"
  }

  /// The picture as an element of a page that contains ``Stylesheet/run``.
  var element: String { picture.svg(stylesheet: "") }
}

/// A diagram that is drawn.
struct DiagramPicture {
  let title: String
  let width: Double
  let height: Double
  /// The markup below the title.
  let content: String

  /// The picture as an SVG element. It contains the style sheet unless that is empty.
  func svg(stylesheet: String) -> String {
    Markup.svg("lamport", title: title, width: width, height: height, stylesheet: stylesheet) {
      $0.raw(content)
    }
  }
}
