/// The custom properties of `theme.css`, for light and dark backgrounds.
package struct Theme {
  /// The number of colors `--kind0`, `--kind1`, …
  package static let kindCount = 8
  /// The number of colors `--side0`, `--side1`, …
  package static let sideCount = 4

  /// The class of a Raft log entry. Consecutive terms have different colors.
  package static func style(ofTerm term: Int) -> String { "term\(term.magnitude % UInt(kindCount))" }

  private var light: [Substring: Substring] = [:]
  private var dark: [Substring: Substring] = [:]

  /// Reads minified CSS that has the light values first, and then a media query with the dark ones.
  init(_ css: String) {
    var isDark = false
    for part in css.split(whereSeparator: { $0 == "{" || $0 == ";" || $0 == "}" }) {
      if part.hasPrefix("@media") { isDark = true }
      guard part.hasPrefix("--"), let colon = part.firstIndex(of: ":") else { continue }
      let name: Substring = part[..<colon]
      let value: Substring = part[part.index(after: colon)...]
      dark[name] = value
      if !isDark { light[name] = value }
    }
  }

  /// Replaces each `var()` with its value, because SVG viewers other than browsers lack custom properties.
  ///
  /// The query for dark backgrounds repeats the first rule that differs and all later ones, which keeps their precedence.
  ///
  /// - Parameter css: Minified rules, none of them nested.
  package func inlined(into css: String) -> String {
    var lightRules = ""
    var darkRules = ""
    for rule in css.split(whereSeparator: { $0 == "}" }) {
      precondition(!rule.hasPrefix("@"), "the style sheet of an SVG file has no at-rules")
      let lightRule = Self.resolve(rule, with: light)
      let darkRule = Self.resolve(rule, with: dark)
      lightRules += "\(lightRule)}"
      if darkRule != lightRule || !darkRules.isEmpty { darkRules += "\(darkRule)}" }
    }
    return "\(lightRules)@media(prefers-color-scheme:dark){\(darkRules)}"
  }

  private static func resolve(_ css: Substring, with values: [Substring: Substring]) -> String {
    var result = ""
    var rest = css
    while let parenthesis = rest.firstIndex(of: "(") {
      result.append(contentsOf: rest[...parenthesis])
      rest = rest[rest.index(after: parenthesis)...]
      guard result.hasSuffix("var(") else { continue }
      guard let end = rest.firstIndex(of: ")"), let value = values[rest[..<end]] else {
        preconditionFailure("theme.css lacks a property of \(css)")
      }
      result.removeLast("var(".count)
      result += resolve(value, with: values)
      rest = rest[rest.index(after: end)...]
    }
    result.append(contentsOf: rest)
    return result
  }
}
