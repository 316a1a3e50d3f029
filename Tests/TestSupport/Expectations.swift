package import Testing

// The common forms of `#expect` and `#require`, as functions. A call compiles several times as fast as the macro. They take
// the caller's location in parts, because `#_sourceLocation` is a macro too.

/// Like `#expect(condition)`, but a failure shows only the caller's line. So `ExpectationTests` rejects a condition that
/// compares, searches or combines values.
package func expectTrue(
  _ condition: Bool, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if !condition { Caller(fileID, filePath, line).fail("it is false", comment()) }
}

/// Like `#require(condition)`.
package func require(
  _ condition: Bool, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) throws {
  if !condition { try Caller(fileID, filePath, line).stop("it is false", comment()) }
}

/// Like `#require(optional)`.
@discardableResult package func require<Value>(
  _ optional: Value?, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) throws -> Value {
  guard let optional else { try Caller(fileID, filePath, line).stop("it is nil", comment()) }
  return optional
}

package func expectNil<Value>(
  _ optional: Value?, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if let optional { Caller(fileID, filePath, line).fail("\(optional) is not nil", comment()) }
}

package func expectNotNil<Value>(
  _ optional: Value?, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if optional == nil { Caller(fileID, filePath, line).fail("it is nil", comment()) }
}

/// Like `#require(actual == expected)`.
package func requireEqual<Value: Equatable>(
  _ actual: Value, _ expected: Value, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) throws {
  if actual != expected { try Caller(fileID, filePath, line).stop("\(actual) is not \(expected)", comment()) }
}

/// For arrays, a failure also shows their difference.
package func expectEqual<Value: Equatable>(
  _ actual: Value, _ expected: Value, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if actual == expected { return }
  let caller: SourceLocation = Caller(fileID, filePath, line).location
  if let array = actual as? any EquatableArray, array.reportDifference(from: expected, comment(), at: caller)
  {
    return
  }
  #expect(actual == expected, comment(), sourceLocation: caller)
}

package func expectNotEqual<Value: Equatable>(
  _ actual: Value, _ other: Value, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if actual == other { Caller(fileID, filePath, line).fail("both are \(actual)", comment()) }
}

package func expectLess<Value: Comparable>(
  _ actual: Value, _ bound: Value, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if !(actual < bound) {
    Caller(fileID, filePath, line).fail("\(actual) is not less than \(bound)", comment())
  }
}

package func expectAtMost<Value: Comparable>(
  _ actual: Value, _ bound: Value, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if !(actual <= bound) { Caller(fileID, filePath, line).fail("\(actual) exceeds \(bound)", comment()) }
}

package func expectGreater<Value: Comparable>(
  _ actual: Value, _ bound: Value, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if !(actual > bound) {
    Caller(fileID, filePath, line).fail("\(actual) does not exceed \(bound)", comment())
  }
}

package func expectAtLeast<Value: Comparable>(
  _ actual: Value, _ bound: Value, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if !(actual >= bound) { Caller(fileID, filePath, line).fail("\(actual) is less than \(bound)", comment()) }
}

package func expectWithin<Value>(
  _ actual: Value, _ range: some RangeExpression<Value>, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if !range.contains(actual) {
    Caller(fileID, filePath, line).fail("\(actual) is not in \(range)", comment())
  }
}

/// `#expect` shows a difference only where it knows that the values are collections.
private protocol EquatableArray {
  /// Returns whether it has recorded a failure.
  func reportDifference(from expected: Any, _ comment: Comment?, at caller: SourceLocation) -> Bool
}

extension Array: EquatableArray where Element: Equatable {
  fileprivate func reportDifference(from expected: Any, _ comment: Comment?, at caller: SourceLocation)
    -> Bool
  {
    let actual: Self = self
    guard let expected = expected as? Self, actual != expected else { return false }
    #expect(actual == expected, comment, sourceLocation: caller)
    return true
  }
}
