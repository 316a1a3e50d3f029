import CEddyDiagramStyles

/// The style sheets of diagrams, from the `.css` files in `CDiagramStyles`. The tester adds those of its reports.
package enum Stylesheet {
  /// The custom properties for light and dark backgrounds.
  package static let properties: String = text(eddy_theme_css())
  package static let theme: Theme = Theme(properties)
  package static let lamport: String = text(eddy_lamport_css())
  package static let diagramFile: String = theme.inlined(into: lamport)

  private static func text(_ source: EddyDiagramStyle) -> String {
    minified([UInt8](UnsafeBufferPointer(start: source.start, count: source.count)))
  }

  /// Removes comments, and the spaces and semicolons that mean nothing. Quoted strings get no special treatment.
  ///
  /// Each report pays for this, so the loop avoids generic code, which is slow without optimization.
  package static func minified(_ css: [UInt8]) -> String {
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
