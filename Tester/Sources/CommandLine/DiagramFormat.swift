import ArgumentParser
import EddyNetwork
import EddyReport
import EddyStore

/// An output format of `eddy diagram`.
enum DiagramFormat: String, CaseIterable, ExpressibleByArgument {
  case svg, mermaid, perfetto

  /// A diagram as text, with what it leaves out.
  struct Export {
    var text: String
    var messageCount: Int
    var omissions: [DiagramContent.Omission]
    /// Sentences on limits of the programs that read it.
    var notes: [String] = []
  }

  /// The name of the file in the run's directory.
  var fileName: String {
    switch self {
    case .svg: "messages.svg"
    case .mermaid: "messages.mmd"
    case .perfetto: "trace.json"
    }
  }

  /// The end of the file's name, such as `.svg`.
  var fileExtension: String { String(fileName.drop { $0 != "." }) }

  var outputFormat: OutputFormat {
    switch self {
    case .svg: .svg
    case .mermaid: .mermaid
    case .perfetto: .trace
    }
  }

  var defaultLimit: Int {
    switch self {
    case .svg: DiagramFilter.defaultLimit
    case .mermaid: MermaidDiagram.defaultLimit
    case .perfetto: TraceEventFile.defaultLimit
    }
  }

  func export(_ recording: Recording, filter: DiagramFilter) -> Export {
    switch self {
    case .svg:
      let diagram = LamportDiagram(recording, filter: filter)
      return Export(text: diagram.svg, messageCount: diagram.messageCount, omissions: diagram.omissions)
    case .mermaid:
      let diagram = MermaidDiagram(recording, filter: filter)
      let isLarge = diagram.text.count > MermaidDiagram.largestText
      let note =
        """
        The diagram exceeds Mermaid's default limit of \(MermaidDiagram.largestText) characters. Select \
        fewer messages with --limit, --around, --from or --to.
        """
      return Export(
        text: diagram.text, messageCount: diagram.messageCount, omissions: diagram.omissions,
        notes: isLarge ? [note] : [])
    case .perfetto:
      let file = TraceEventFile(recording, filter: filter)
      return Export(
        text: String(decoding: file.json, as: UTF8.self) + "\n", messageCount: file.messageCount,
        omissions: file.omissions)
    }
  }
}
