import EddyHistory
import EddyRaftLab
import EddyVerdicts

/// The walk through the run: a diagram that the page's script draws from embedded data, or without scripts and on
/// paper a picture.
extension HTMLReport {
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
      $0.raw(EmbeddedRun(report, trace, route: route).json)
    }
  }
}
