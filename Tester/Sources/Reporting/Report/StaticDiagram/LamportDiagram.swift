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
  /// The items that the picture omits, as its head lists them.
  package let omissions: [DiagramContent.Omission]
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

extension DiagramDrawing {
  /// Draws a selection with the layers that only a whole run has.
  convenience init(_ trace: Trace, _ selection: DiagramSelection, raft: RaftMarks? = nil) {
    let layers: [(any DiagramLayer)?] = [
      raft, DiskMarks(trace.recording, selection), RecordDrawing(trace, selection),
    ]
    self.init(selection.content, layers: layers.compactMap(\.self))
  }
}
