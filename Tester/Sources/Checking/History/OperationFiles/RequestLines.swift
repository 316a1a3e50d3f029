import EddyWire

/// Decides whether a line with a `method` and no value is an operation, such as a delete, or is from a server's access log.
///
/// It is an operation if it has the unknown fields of a `method` line with a value, because one logger then wrote both.
struct RequestLines {
  struct Line {
    let json: RawJSON
    let writer: LineTable.Writer
    let place: HistorySource.Place
  }

  /// The names of the fields that Eddy does not know.
  private typealias Shape = Set<String>

  private var shapesWithValues: Set<Shape> = []
  private var held: [Shape: [Line]] = [:]
  /// The number of `method` lines that are operations, and the first of them without a value.
  private var count: Int = 0
  private var firstWithoutValue: HistorySource.Place?

  /// Takes a line with a value. Returns the earlier lines that have turned out to be operations.
  mutating func addWithValue(names: [String]) -> [Line] {
    let shape: Shape = Self.shape(of: names)
    shapesWithValues.insert(shape)
    let lines: [Line] = held.removeValue(forKey: shape) ?? []
    (count, firstWithoutValue) = (count + 1 + lines.count, firstWithoutValue ?? lines.first?.place)
    return lines
  }

  /// Takes a line without a value. Returns whether it is an operation, and otherwise holds it.
  mutating func admit(_ line: Line, names: [String]) -> Bool {
    let shape: Shape = Self.shape(of: names)
    guard shapesWithValues.contains(shape) else {
      held[shape, default: []].append(line)
      return false
    }
    (count, firstWithoutValue) = (count + 1, firstWithoutValue ?? line.place)
    return true
  }

  /// At the end of the input: the first line of an access log. It is certain if no `method` line has a value.
  var firstIgnored: HistorySource.Place? { shapesWithValues.isEmpty ? firstHeld : nil }

  /// At the end of the input: the first line that may be either.
  func firstAmbiguous(amongOperations total: Int) -> HistorySource.Place? {
    shapesWithValues.isEmpty ? nil : firstHeld ?? (total > count ? firstWithoutValue : nil)
  }

  private var firstHeld: HistorySource.Place? {
    // Any order gives the same minimum.
    held.values.map { $0[0].place }.min { ($0.file, $0.line) < ($1.file, $1.line) }
  }

  private static func shape(of names: [String]) -> Shape {
    Set(names.filter { OperationField(name: $0) == nil })
  }
}
