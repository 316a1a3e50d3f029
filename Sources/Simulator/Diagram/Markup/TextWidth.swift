/// An estimate of the width of a text in pixels, from a mean character width. Good enough to avoid overlaps.
package func textWidth(_ text: String, size: Double) -> Double { Double(text.count) * size * 0.57 }

/// A text in lines of at most this width in pixels, broken at spaces. A longer word has a line of its own.
package func wrap(_ text: String, width: Double, size: Double) -> [String] {
  var lines: [String] = []
  for word in text.split(separator: " ") {
    if let last = lines.last, textWidth("\(last) \(word)", size: size) <= width {
      lines[lines.count - 1] += " \(word)"
    } else {
      lines.append(String(word))
    }
  }
  return lines
}
