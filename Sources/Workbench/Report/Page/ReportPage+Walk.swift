import EddyHistory
import EddyRaftLab
import EddyVerdicts

/// The walk through the run: a diagram that the page's script draws from embedded data, or without scripts and on
/// paper a picture.
extension ReportPage {
  var hasMessages: Bool {
    !trace.recording.messages.isEmpty || !trace.recording.notes.isEmpty || !trace.recordMarks.isEmpty
      || !report.hasClients && history.invocationCount > 0 || trace.recording.raft.isDrawable
  }

  func writeWalk(_ page: inout Markup) {
    guard hasMessages else { return }
    section("Diagram", &page) { section in
      for note in trace.recording.notes { section.paragraphs(note, ["class": "note"]) }
      section.element("div", ["id": "walk", "hidden": ""]) { _ in }
      section.element("noscript") { noscript in
        noscript.element("p") { p in
          p.text("The interactive diagram requires JavaScript. This is the static excerpt from ")
          p.element("a", ["href": "messages.svg"], text: "messages.svg")
          p.text(":")
        }
      }
      section.element("figure", ["class": "diagram", "tabindex": "0"]) { $0.raw(diagram.element) }
    }
  }

  func writeData(_ body: inout Markup) {
    body.element("script", ["type": "application/json", "id": "run-data"]) {
      $0.raw(EmbeddedRun(report, trace).json)
    }
  }
}

// MARK: - Style

extension ReportPage {
  static let walkStylesheet = walkShapes + Theme.stylesheet(walkColours)

  private static let walkShapes = """
    #walk{scroll-margin-top:8px}@media(min-width:1160px){#walk{width:min(94vw,1600px);margin-left:50%;transform:translateX(-50%)}}\
    .toolbar{display:flex;flex-wrap:wrap;gap:6px 16px;align-items:center;font-size:14px;margin-bottom:10px}\
    .toolbar>div{display:flex;gap:4px}button,input,select{font:inherit;color:inherit}\
    button{padding:2px 10px;border:1px solid;border-radius:6px;background:none;cursor:pointer;min-height:28px}\
    button:disabled{opacity:.5;cursor:default}input[type=search],select{padding:2px 8px;border:1px solid;border-radius:6px;min-height:28px;\
    max-width:100%}input[type=search]{background:none}\
    .choice{display:inline-flex;gap:5px;align-items:center}.swatch{width:11px;height:11px;border-radius:3px;display:inline-block}\
    .menu{position:relative;border:0;padding:0}.menu>div{position:absolute;z-index:2;display:grid;gap:4px;padding:10px 14px;\
    border:1px solid;border-radius:8px;max-height:320px;overflow:auto;min-width:160px}\
    .overview-canvas{display:block;width:100%;height:64px;border-radius:6px;cursor:crosshair;touch-action:none}\
    .scrub{display:flex;gap:10px;align-items:center;font-size:14px;margin:6px 0 10px}.scrub input{flex:1;min-width:0}\
    .split{display:grid;grid-template-columns:minmax(0,1fr) 320px;gap:16px;align-items:start}\
    .frame{border:1px solid;border-radius:10px;overflow:hidden}\
    .diagram-canvas{display:block;width:100%;height:min(72vh,760px);cursor:grab;touch-action:none}.diagram-canvas.over{cursor:pointer}\
    :focus-visible{outline:3px solid;outline-offset:2px}.diagram-canvas:focus-visible{outline-offset:-3px}\
    .details{max-height:min(72vh,760px);overflow:auto;font-size:14px}.anomaly p,.details p{overflow-wrap:anywhere}.details h3{margin-top:0;overflow-wrap:anywhere}.details p+p{margin-top:8px}\
    .details dl div,.keys dl div{display:grid;grid-template-columns:84px 1fr;gap:8px;padding:2px 0}.details dd{overflow-wrap:anywhere}\
    .details pre{white-space:pre-wrap;overflow-wrap:anywhere;margin:8px 0;max-height:260px;overflow:auto}\
    .lanes{display:flex;gap:10px;align-items:center;font-size:14px;margin-bottom:8px}.lanes[hidden]{display:none}\
    .finder{font-size:14px;border-top:1px solid;margin-top:12px;padding-top:10px}.finder input{width:100%;margin-top:4px}.finder p{margin:6px 0}\
    .operations{list-style:none;margin:0;padding:0;max-height:260px;overflow:auto}.operations li{display:flex;justify-content:space-between;align-items:baseline;gap:12px}\
    .operations .note{font-size:12px;flex:none}\
    .operations button{border:0;padding:2px 0;background:none;text-align:left;text-decoration:underline;overflow-wrap:anywhere;min-height:24px}\
    .steps div{margin:6px 0;display:grid;gap:2px;justify-items:start}.status{font-size:13px;min-height:1.6em;margin-top:8px}\
    .state{content-visibility:auto;contain-intrinsic-size:auto 400px}.states td,.states th{font-size:13px;overflow-wrap:anywhere}.states th[scope=row]{font-weight:600}\
    .states td>div{font-family:\(Theme.mono);font-size:12px}.states .lacks{font-weight:600}\
    @media(max-width:860px){.split{grid-template-columns:minmax(0,1fr)}.diagram-canvas{height:60vh}}\
    .shown{font-size:14px;margin-bottom:8px}.shown button{margin-left:10px}@media screen{#walk:not([hidden])~.diagram{display:none}}\
    @media print{#walk,section:has(#walk)>h2,p:has(>a[href^="#story-"]){display:none}\
    .diagram{max-height:none;overflow:visible;border:0}.diagram svg{max-width:100%;height:auto}}

    """

  private static func walkColours(_ theme: Theme) -> String {
    let plain = [
      ("paper", theme.paper), ("panel", theme.panel), ("ink", theme.ink), ("muted", theme.muted),
      ("line", theme.line), ("client", theme.client), ("ok", theme.ok), ("fail", theme.fail),
      ("info", theme.info), ("legal", OutcomeStyle.legal.colour(in: theme)),
      ("open", theme.open), ("fault", theme.fault), ("focus", theme.focus),
    ]
    let kinds = theme.kinds.enumerated().map { ("kind\($0.offset)", $0.element) }
    let sides = theme.sides.enumerated().map { ("side\($0.offset)", $0.element) }
    let properties = (plain + kinds + sides).map { "--\($0.0):\($0.1)" }.joined(separator: ";")
    return """
      #walk{\(properties)}button,input[type=search],select{border-color:\(theme.muted)}select{background:\(theme.paper)}\
      .menu>div{background:\(theme.paper);border-color:\(theme.line)}.frame{border-color:\(theme.line)}\
      :focus-visible{outline-color:\(theme.focus)}.status{color:\(theme.muted)}.states .lacks{color:\(theme.fail)}\
      .finder{border-color:\(theme.line)}.operations .fail{color:\(theme.fail)}.changed b{color:\(theme.ok)}.scrub input{accent-color:\(theme.focus)}
      """
  }
}
