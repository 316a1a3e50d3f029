/// Finds the word that somebody meant.
package enum Spelling {
  /// `; did you mean NAME?` if one of `names` is near `word` or begins with it, else nothing.
  package static func advice(for word: String, among names: [String]) -> String {
    guard word.utf8.count <= 100 else { return "" }
    let word = word.lowercased()
    let nearest = names.map { (name: $0, distance: distance($0.lowercased(), word)) }.min {
      $0.distance < $1.distance
    }
    guard let nearest, nearest.distance <= 2 || nearest.name.hasPrefix(word) else { return "" }
    return "; did you mean \(nearest.name)?"
  }

  /// The number of letters to insert, remove or replace, or of neighbours to swap, that make one word the other.
  private static func distance(_ a: String, _ b: String) -> Int {
    let (a, b) = (Array(a), Array(b))
    var rows = [Array(0...b.count)]
    for i in 1..<(a.count + 1) {
      var row = [i]
      for j in 1..<(b.count + 1) {
        var least = min(rows[i - 1][j], row[j - 1]) + 1
        least = min(least, rows[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1))
        if i > 1, j > 1, a[i - 1] == b[j - 2], a[i - 2] == b[j - 1] {
          least = min(least, rows[i - 2][j - 2] + 1)
        }
        row.append(least)
      }
      rows.append(row)
    }
    return rows[a.count][b.count]
  }
}
