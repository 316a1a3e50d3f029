import CEddyAssets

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
  ///
  /// Each report pays for this, so the loop avoids generic code, which is slow without optimization.
  static func minified(_ css: [UInt8]) -> String {
    let (space, slash, star) = (UInt8(ascii: " "), UInt8(ascii: "/"), UInt8(ascii: "*"))
    let (colon, semicolon, brace) = (UInt8(ascii: ":"), UInt8(ascii: ";"), UInt8(ascii: "}"))
    var isPunctuation = [Bool](repeating: false, count: 256)
    for byte in "{};,>".utf8 { isPunctuation[Int(byte)] = true }
    let count: Int = css.count
    var result: [UInt8] = []
    var last: UInt8 = brace
    var followsSpace = false
    var next: Int = 0
    while next < count {
      let byte: UInt8 = css[next]
      next += 1
      if byte == slash, next < count, css[next] == star {
        repeat { next += 1 } while next + 1 < count && !(css[next] == star && css[next + 1] == slash)
        next += 2
      } else if byte <= space {
        followsSpace = true
      } else {
        // A space before a colon stays, because `a :hover` is not `a:hover`.
        if followsSpace, last != colon, !isPunctuation[Int(last)], !isPunctuation[Int(byte)] {
          result.append(space)
        }
        if byte == brace, last == semicolon { result.removeLast() }
        result.append(byte)
        last = byte
        followsSpace = false
      }
    }
    return String(decoding: result, as: UTF8.self)
  }
}
