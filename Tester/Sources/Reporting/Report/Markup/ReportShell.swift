import CEddyAssets
import EddyDigest
import EddyWire

/// What all pages have in common: one file that loads nothing.
struct ReportShell {
  var title: String
  var stylesheet: String
  /// The only script that may run.
  var script: String?

  /// The page, in UTF-8.
  ///
  /// - Parameter data: Writes what the script reads.
  func html(main: (inout Markup) -> Void, data: (inout Markup) -> Void = { _ in }) -> [UInt8] {
    var page = Markup()
    page.raw("<!DOCTYPE html>\n")
    page.element("html", ["lang": "en"]) { page in
      page.element("head") { head in
        // Void elements, which have no end tag in HTML.
        head.raw(
          #"<meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">"#)
        head.raw(#"<meta name="color-scheme" content="light dark">"#)
        head.raw(#"<meta http-equiv="Content-Security-Policy" content="\#(policy)">"#)
        head.element("title", text: title)
        head.element("style") { $0.raw(stylesheet) }
      }
      page.element("body") { body in
        body.element("main", content: main)
        data(&body)
        if let script { body.element("script") { $0.raw(script) } }
      }
    }
    page.raw("\n")
    return page.bytes
  }

  func text(main: (inout Markup) -> Void) -> String { String(decoding: html(main: main), as: UTF8.self) }

  /// Limits the page to its own style sheet and script, which it names by their hashes.
  ///
  /// So text from a run cannot run as a script if it is taken for markup by mistake (W3C, "Content Security Policy
  /// Level 3").
  private var policy: String {
    func source(_ text: String) -> String { "'sha256-\(SHA256([UInt8](text.utf8)).bytes.base64)'" }
    return "default-src 'none';base-uri 'none';form-action 'none';style-src \(source(stylesheet))"
      + (script.map { ";script-src \(source($0))" } ?? "")
  }
}

extension Markup {
  /// Writes an element that scrolls horizontally if it is wider than the page.
  mutating func scrollable(_ name: String, _ attributes: Attributes = [:], content: (inout Markup) -> Void) {
    element("div", ["class": "scroll"]) { $0.element(name, attributes, content: content) }
  }

  mutating func table(_ heads: [String], content: (inout Markup) -> Void) {
    scrollable("table") { table in
      table.element("thead") { head in
        head.element("tr") { row in for text in heads { row.element("th", ["scope": "col"], text: text) } }
      }
      table.element("tbody", content: content)
    }
  }

  mutating func row(_ cells: [String]) {
    element("tr") { row in for text in cells { row.element("td", text: text) } }
  }
}

/// The scripts that pages embed. Their sources are in `Tester/Sources/Reporting/CAssets`.
enum ReportScript {
  /// The script of a run's page.
  static let run = text(eddy_run_script())
  /// The script of the list of runs.
  static let store = text(eddy_store_script())

  private static func text(_ script: EddyAsset) -> String {
    String(decoding: UnsafeBufferPointer(start: script.start, count: script.count), as: UTF8.self)
  }
}
