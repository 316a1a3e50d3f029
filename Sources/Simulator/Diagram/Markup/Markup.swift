import EddyRecords

/// Writes elements of SVG and HTML. Escapes all text and attribute values.
///
///     var markup = Markup()
///     markup.element("p", ["class": "note"]) { $0.text("a < b") }
package struct Markup {
  /// All that was written, in UTF-8.
  package private(set) var bytes: [UInt8] = []
  /// The titles of the sections, for a list of contents.
  package var sections: [String] = []

  /// The markup.
  package var string: String { String(decoding: bytes, as: UTF8.self) }

  package typealias Attributes = KeyValuePairs<String, String>

  package init() {}

  /// Writes an element with content.
  package mutating func element(
    _ name: String, _ attributes: Attributes = [:], content: (inout Markup) -> Void
  ) {
    open(name, attributes)
    bytes.append(UInt8(ascii: ">"))
    content(&self)
    raw("</")
    raw(name)
    bytes.append(UInt8(ascii: ">"))
  }

  /// Writes an element that contains only text.
  package mutating func element(_ name: String, _ attributes: Attributes = [:], text: String) {
    element(name, attributes) { $0.text(text) }
  }

  /// Writes an empty element in XML syntax.
  package mutating func element(_ name: String, _ attributes: Attributes) {
    open(name, attributes)
    raw("/>")
  }

  /// Writes text, escaped and without color codes.
  package mutating func text(_ text: String) {
    var text = text
    text.withUTF8 { utf8 in
      guard utf8.contains(where: Self.needsEscape) else { return bytes.append(contentsOf: utf8) }
      for scalar in String(decoding: utf8, as: UTF8.self).withoutColors.unicodeScalars {
        write(escaping: scalar)
      }
    }
  }

  /// Writes markup unchanged.
  package mutating func raw(_ markup: String) {
    var markup = markup
    markup.withUTF8 { bytes.append(contentsOf: $0) }
  }

  /// Writes markup unchanged, in UTF-8.
  package mutating func raw(_ markup: [UInt8]) { bytes += markup }

  private mutating func open(_ name: String, _ attributes: Attributes) {
    bytes.append(UInt8(ascii: "<"))
    raw(name)
    for (key, value) in attributes {
      bytes.append(UInt8(ascii: " "))
      raw(key)
      raw("=\"")
      text(value)
      bytes.append(UInt8(ascii: "\""))
    }
  }
}

extension Markup {
  /// Writes a character for content and quoted attributes, in both XML and HTML.
  ///
  /// Control characters, which XML 1.0 cannot represent, become their symbols (U+2400 …), and non-characters
  /// become U+FFFD. Characters that change the direction of what stands after them are written as their numbers.
  private mutating func write(escaping scalar: Unicode.Scalar) {
    switch scalar {
    case "<": raw("&lt;")
    case ">": raw("&gt;")
    case "&": raw("&amp;")
    case "\"": raw("&quot;")
    case "\n", "\t", " "..."~": bytes.append(UInt8(scalar.value))
    case "\u{0}"..<" ": write(Unicode.Scalar(0x2400 + scalar.value) ?? "\u{FFFD}")
    case "\u{7F}": write("\u{2421}")
    case "\u{80}"..."\u{9F}", "\u{FFFE}", "\u{FFFF}": write("\u{FFFD}")
    case _ where scalar.changesDirection: raw("\\u{\(String(scalar.value, radix: 16))}")
    default: write(scalar)
    }
  }

  private mutating func write(_ scalar: Unicode.Scalar) { bytes.append(contentsOf: String(scalar).utf8) }

  /// Whether a byte may belong to a character that has to be replaced.
  private static func needsEscape(_ byte: UInt8) -> Bool {
    switch byte {
    case ..<0x20, 0x7F..., UInt8(ascii: "\""), UInt8(ascii: "&"), UInt8(ascii: "<"), UInt8(ascii: ">"): true
    default: false
    }
  }
}

extension DefaultStringInterpolation {
  /// A coordinate, rounded to a tenth of a pixel: more decimals are invisible and enlarge files.
  package mutating func appendInterpolation(px coordinate: Double) { appendLiteral(coordinate.short(1)) }
}
