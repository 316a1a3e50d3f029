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
    let subject: LoggedRequest.Subject
  }

  private var shapesWithValues: Set<Shape> = []
  /// The lines that are no operations so far. Of a group that cannot become any, only the first.
  private var held: [Group: [Line]] = [:]
  /// The number of `method` lines that are operations, of those with a value, and of these with the fields of a logger.
  private var count: Int = 0
  private var valueCount: Int = 0
  private var loggedCount: Int = 0
  /// The first of those operations without a value, and the first with the fields of a logger.
  private var firstWithoutValue, firstLogged: HistorySource.Place?

  /// Takes a line with a value. Returns the earlier lines that have turned out to be operations.
  mutating func addWithValue(names: [String]) -> [Line] {
    let shape: Shape = Self.shape(of: names)
    (count, valueCount) = (count + 1, valueCount + 1)
    guard shapesWithValues.insert(shape).inserted else { return [] }
    let lines: [Line] = LoggedRequest.Subject.allCases.flatMap {
      held.removeValue(forKey: Group(shape: shape, isComplete: true, subject: $0)) ?? []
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
      shape: Self.shape(of: request.names), isComplete: request.isComplete, subject: request.subject)
    guard group.isComplete, shapesWithValues.contains(group.shape) else {
      if group.isComplete || held[group] == nil { held[group, default: []].append(line) }
      return []
    }
    (count, firstWithoutValue) = (count + 1, firstWithoutValue ?? place)
    return [line]
  }

  /// At the end of the input: the first line that may be either.
  func firstAmbiguous(amongOperations total: Int) -> HistorySource.Place? {
    let leftOut: HistorySource.Place? = firstLeftOut { (group: Group) -> Bool in
      switch group.subject {
      case .server: shapesWithValues.contains(group.shape)
      case .readWithoutResult: count > 0
      case .data: true
      }
    }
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
