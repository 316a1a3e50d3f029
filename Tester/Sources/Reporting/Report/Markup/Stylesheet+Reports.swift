import CEddyAssets
import EddyDiagram

/// The style sheets of HTML reports and charts, from the `.css` files in `CAssets/styles`.
extension Stylesheet {
  static let run: String = page(text(eddy_report_css()), lamport, plot)
  static let raftRun: String = run + raftFigures + text(eddy_raft_panel_css())
  static let comparison: String = page(text(eddy_comparison_css()), lamport)
  static let grade: String = page(text(eddy_grade_css()))
  static let sweep: String = grade + text(eddy_sweep_css())
  static let store: String = page(text(eddy_store_css()))

  static let plotFile: String = theme.inlined(into: plot)
  static let raftDiagramFile: String = diagramFile + theme.inlined(into: raftFigures)

  private static let plot: String = text(eddy_plot_css())
  private static let raftFigures: String = text(eddy_raft_figures_css())

  private static func page(_ parts: String...) -> String { properties + parts.joined(separator: "") }

  private static func text(_ source: EddyAsset) -> String {
    minified([UInt8](UnsafeBufferPointer(start: source.start, count: source.count)))
  }
}
