import EddyHistory

extension [Grade] {
  /// A row for each submission with its points for each challenge, as RFC 4180 describes.
  package var csv: String {
    let names = challenges
    let head = ["submission", "points", "possible"] + names.map(Self.cell) + ["note"]
    let rows = map { grade -> [String] in
      let points = names.map(grade.part).map { $0.runs.isEmpty ? "" : $0.points.shortest }
      let notes: [String] = grade.obstacles + (grade.isOfOtherPlan ? ["graded with a different plan"] : [])
      let note = notes.joined(separator: " / ")
      return [Self.cell(grade.submission), grade.points.shortest, grade.possible.shortest] + points + [note]
    }
    return ([head] + rows).map { $0.joined(separator: ",") + "\r\n" }.joined()
  }

  /// A cell that a spreadsheet takes as text. Quotes alone do not prevent a formula.
  private static func cell(_ text: String) -> String {
    var text = text.visibleOnOneLine
    let first = text.unicodeScalars.first { !$0.properties.isWhitespace }
    if let first, "=+-@＝＋－＠".unicodeScalars.contains(first) { text = "'" + text }
    guard text.utf8.contains(where: ",;\" ".utf8.contains) else { return text }
    return "\"" + text.replacingBytes("\"", with: "\"\"") + "\""
  }
}
