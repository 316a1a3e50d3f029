import TesterSupport
import Testing

@testable import EddyDiagram
@testable import EddyReport

@Suite(.threaded) struct StylesheetTests {
  @Test func minifyingKeepsTheSpacesThatMatter() {
    let css =
      "/* A comment. */\na :hover,\np > b {\n  height: max(1px, 9vh - 2px);\n  margin: 0\n    auto;\n}\n"
    let minified = Stylesheet.minified([UInt8](css.utf8))
    expectEqual(minified, "a :hover,p>b{height:max(1px,9vh - 2px);margin:0 auto}")
  }

  @Test func darkRulesKeepTheirPrecedence() {
    let theme = Theme(":root{--a:red;--b:var(--a)}@media (prefers-color-scheme:dark){:root{--a:pink}}")
    let css = theme.inlined(into: "g{rx:3}.a{fill:var(--b)}.b{fill:none}")
    expectEqual(
      css, "g{rx:3}.a{fill:red}.b{fill:none}@media(prefers-color-scheme:dark){.a{fill:pink}.b{fill:none}}")
  }

  @Test func svgFilesNeedNoCustomProperties() {
    for css in [Stylesheet.plotFile, Stylesheet.raftDiagramFile] {
      expectContains(css, ".paper{fill:#")
      expectLacks(css, "var(")
    }
  }

  @Test func reportsDefineThePropertiesThatTheyUse() {
    for css in [Stylesheet.raftRun, Stylesheet.comparison, Stylesheet.sweep, Stylesheet.store] {
      let parts: [Substring] = css.split(whereSeparator: { $0 == "(" || $0 == ")" })
      for name in Set(parts) where name.hasPrefix("--") {
        let definition = "\(name):"
        expectContains(css, definition)
      }
    }
  }

  @Test func theThemeHasAsManyColorsAsDrawingsUse() {
    for (name, count) in [("kind", Theme.kindCount), ("side", Theme.sideCount)] {
      let last = "--\(name)\(count - 1):"
      let next = "--\(name)\(count):"
      expectContains(Stylesheet.store, last)
      expectLacks(Stylesheet.store, next)
    }
  }
}
