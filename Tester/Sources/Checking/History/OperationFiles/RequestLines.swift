import EddyWire

/// Decides whether a line with a `method` is an operation, or is from a server's access log.
///
/// A line without a value is an operation if it needs none, like a delete, and has the unknown fields of a `method` line with a
/// value. Any other is left out, which makes the history ambiguous unless the line cannot change a verdict.
struct RequestLines {
  struct Line {
    let json: RawJSON
    let writer: LineTable.Writer
    let place: HistorySource.Place
  }

  /// The names of the fields that Eddy does not know.
  private typealias Shape = Set<String>

  private struct Group: Hashable {
    let shape: Shape
    let isComplete: Bool
    let mayMatter: Bool
  }

  private var shapesWithValues: Set<Shape> = []
  /// The lines that are no operations so far. Of a group that cannot become any, only the first.
  private var held: [Group: [Line]] = [:]
  /// The number of `method` lines that are operations.
  private var count: Int = 0
  /// The number of those that have a value.
  private var valueCount: Int = 0
  /// The number of those that have a value and the fields of a logger.
  private var loggedCount: Int = 0
  /// The first such operation without a value, and the first with the fields of a logger.
  private var firstWithoutValue, firstLogged: HistorySource.Place?

  /// Takes a line with a value. Returns the earlier lines that have turned out to be operations.
  mutating func addWithValue(names: [String]) -> [Line] {
    let shape: Shape = Self.shape(of: names)
    (count, valueCount) = (count + 1, valueCount + 1)
    guard shapesWithValues.insert(shape).inserted else { return [] }
    let lines: [Line] = [false, true].flatMap {
      held.removeValue(forKey: Group(shape: shape, isComplete: true, mayMatter: $0)) ?? []
    }
    (count, firstWithoutValue) = (count + lines.count, firstWithoutValue ?? lines.first?.place)
    return lines
  }

  /// Returns the lines that are now known to be operations.
  mutating func add(_ request: LoggedRequest, by writer: LineTable.Writer, _ place: HistorySource.Place)
    -> [Line]
  {
    let line = Line(json: request.json, writer: writer, place: place)
    if request.hasValue {
      if request.isOfLogger { (loggedCount, firstLogged) = (loggedCount + 1, firstLogged ?? place) }
      return addWithValue(names: request.names) + [line]
    }
    let group = Group(
      shape: Self.shape(of: request.names), isComplete: request.isComplete, mayMatter: request.mayMatter)
    guard group.isComplete, shapesWithValues.contains(group.shape) else {
      if group.isComplete || held[group] == nil { held[group, default: []].append(line) }
      return []
    }
    (count, firstWithoutValue) = (count + 1, firstWithoutValue ?? place)
    return [line]
  }

  /// At the end of the input: the first line that may be either.
  func firstAmbiguous(amongOperations total: Int) -> HistorySource.Place? {
    // If `method` names operations too, nothing tells a server's line from a client's.
    let leftOut: HistorySource.Place? = firstLeftOut { count > 0 || $0.mayMatter }
    let isMixed: Bool = total > count
    return leftOut ?? (isMixed ? firstWithoutValue : nil)
      ?? (isMixed || loggedCount < valueCount ? firstLogged : nil)
  }

  /// At the end of the input: the first line that has not become an operation.
  func firstLeftOut() -> HistorySource.Place? { firstLeftOut { _ in true } }

  private func firstLeftOut(where isIncluded: (Group) -> Bool) -> HistorySource.Place? {
    // Any order gives the same minimum.
    held.filter { isIncluded($0.key) }.map { $0.value[0].place }.min {
      ($0.file, $0.line) < ($1.file, $1.line)
    }
  }

  private static func shape(of names: [String]) -> Shape {
    Set(names.filter { OperationField(name: $0) == nil })
  }
}
