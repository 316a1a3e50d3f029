import CEddyPage

/// The style sheets of HTML reports and SVG files. Their sources are the `.css` files in `Assets/styles`.
enum Stylesheet {
  static let run: String = page(text(eddy_report_css()), lamport, plot)
  static let raftRun: String = run + raftFigures + text(eddy_raft_panel_css())
  static let comparison: String = page(text(eddy_comparison_css()), lamport)
  static let grade: String = page(text(eddy_grade_css()))
  static let sweep: String = grade + text(eddy_sweep_css())
  static let store: String = page(text(eddy_store_css()))

  static let plotFile: String = theme.inlined(into: plot)
  static let diagramFile: String = theme.inlined(into: lamport)
  static let raftDiagramFile: String = diagramFile + theme.inlined(into: raftFigures)

  private static let properties: String = text(eddy_theme_css())
  private static let theme = Theme(properties)
  private static let lamport: String = text(eddy_lamport_css())
  private static let plot: String = text(eddy_plot_css())
  private static let raftFigures: String = text(eddy_raft_figures_css())

  private static func page(_ parts: String...) -> String { properties + parts.joined(separator: "") }

  private static func text(_ source: EddyPageText) -> String {
    minified([UInt8](UnsafeBufferPointer(start: source.start, count: source.count)))
  }

  /// Removes comments, and the spaces and semicolons that mean nothing. Quoted strings get no special treatment.
  static func minified(_ css: [UInt8]) -> String {
    let space = UInt8(ascii: " ")
    let punctuation = [UInt8]("{};,>".utf8)
    var result: [UInt8] = []
    var rest: ArraySlice<UInt8> = css[...]
    var followsSpace = false
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "/"), rest.first == UInt8(ascii: "*") {
        repeat { rest.removeFirst() } while !rest.isEmpty && !rest.starts(with: "*/".utf8)
        rest = rest.dropFirst(2)
      } else if byte <= space {
        followsSpace = true
      } else {
        // A space before a colon stays, because `a :hover` is not `a:hover`.
        if followsSpace, let last = result.last, last != UInt8(ascii: ":"), !punctuation.contains(last),
          !punctuation.contains(byte)
        {
          result.append(space)
        }
        if byte == UInt8(ascii: "}"), result.last == UInt8(ascii: ";") { result.removeLast() }
        result.append(byte)
        followsSpace = false
      }
    }
    return String(decoding: result, as: UTF8.self)
  }
}
