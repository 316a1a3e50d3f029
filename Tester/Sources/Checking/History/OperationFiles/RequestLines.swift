import EddyWire

/// Decides whether a line with a `method` and no value is an operation, or is from a server's access log.
///
/// It is an operation if it needs no value, like a delete, and has the unknown fields of a `method` line with a value.
struct RequestLines {
  /// A call that only `method` names.
  struct Request {
    let json: RawJSON
    let names: [String]
    let hasValue: Bool
    /// Whether it is a delete, or a read that found nothing.
    let needsNoValue: Bool
    let hasResult: Bool

    /// Nil for other objects.
    init?(_ json: RawJSON, _ fields: [(name: String, value: RawJSON)]) {
      let known: [OperationField?] = fields.map { OperationField(name: $0.name) }
      guard known.contains(.method) else { return nil }
      let words: [String] = zip(known, fields).compactMap { field, member in
        [.method, .status, .type].contains(field) ? member.value.string?.lowercased().filter(\.isLetter) : nil
      }
      needsNoValue = words.contains("delete") || words.contains("notfound")
      // The operations on a single register have no key either.
      guard OperationField.describeRequest(needsNoValue ? known + [.key] : known) else { return nil }
      (self.json, names) = (json, fields.map(\.name))
      hasValue = known.contains { [.value, .input, .output].contains($0) }
      hasResult = known.contains(.result)
    }
  }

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
  /// The first line that lacks its value, and the first one that has no sign of an access log.
  private var firstIncomplete, firstPlain: HistorySource.Place?

  /// Takes a line with a value. Returns the earlier lines that have turned out to be operations.
  mutating func addWithValue(names: [String]) -> [Line] {
    let shape: Shape = Self.shape(of: names)
    shapesWithValues.insert(shape)
    let lines: [Line] = held.removeValue(forKey: shape) ?? []
    (count, firstWithoutValue) = (count + 1 + lines.count, firstWithoutValue ?? lines.first?.place)
    return lines
  }

  /// Returns the lines that are now known to be operations.
  mutating func add(_ request: Request, by writer: LineTable.Writer, _ place: HistorySource.Place) -> [Line] {
    let line = Line(json: request.json, writer: writer, place: place)
    if request.hasValue { return addWithValue(names: request.names) + [line] }
    guard request.needsNoValue || request.hasResult else {
      firstIncomplete = firstIncomplete ?? place
      return []
    }
    let shape: Shape = Self.shape(of: request.names)
    if shape.isEmpty { firstPlain = firstPlain ?? place }
    guard shapesWithValues.contains(shape) else {
      held[shape, default: []].append(line)
      return []
    }
    (count, firstWithoutValue) = (count + 1, firstWithoutValue ?? place)
    return [line]
  }

  /// At the end of the input: the first line that may be either.
  func firstAmbiguous(amongOperations total: Int) -> HistorySource.Place? {
    shapesWithValues.isEmpty ? firstPlain : firstLeftOut ?? (total > count ? firstWithoutValue : nil)
  }

  /// At the end of the input: the first line that has not become an operation.
  var firstLeftOut: HistorySource.Place? {
    // Any order gives the same minimum.
    let places: [HistorySource.Place] = held.values.map { $0[0].place } + [firstIncomplete].compactMap(\.self)
    return places.min { ($0.file, $0.line) < ($1.file, $1.line) }
  }

  private static func shape(of names: [String]) -> Shape {
    Set(names.filter { OperationField(name: $0) == nil })
  }
}
