package import Testing

// Expectations of texts and collections. A failure shows the text, the collection or the element at fault.
// A text that is nil fails.

package func expectContains(
  _ text: String?, _ part: String, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if part.isEmpty { return Caller(fileID, filePath, line).fail("every text contains the empty text", nil) }
  guard let text else { return Caller(fileID, filePath, line).fail("it is nil", comment()) }
  if !text.contains(part) {
    Caller(fileID, filePath, line).fail("\"\(part)\" is not in \"\(text)\"", comment())
  }
}

package func expectContains<Element: Equatable>(
  _ elements: some Sequence<Element>, _ element: Element, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if !elements.contains(element) {
    Caller(fileID, filePath, line).fail("\(element) is not in \(elements)", comment())
  }
}

package func expectLacks(
  _ text: String?, _ part: String, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  guard let text else { return Caller(fileID, filePath, line).fail("it is nil", comment()) }
  if text.contains(part) { Caller(fileID, filePath, line).fail("\"\(part)\" is in \"\(text)\"", comment()) }
}

package func expectLacks<Element: Equatable>(
  _ elements: some Sequence<Element>, _ element: Element, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if elements.contains(element) {
    Caller(fileID, filePath, line).fail("\(element) is in \(elements)", comment())
  }
}

package func expectPrefix(
  _ text: (some StringProtocol)?, _ prefix: String, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  guard let text else { return Caller(fileID, filePath, line).fail("it is nil", comment()) }
  if !text.hasPrefix(prefix) {
    Caller(fileID, filePath, line).fail("\"\(prefix)\" does not begin \"\(text)\"", comment())
  }
}

package func expectSuffix(
  _ text: (some StringProtocol)?, _ suffix: String, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  guard let text else { return Caller(fileID, filePath, line).fail("it is nil", comment()) }
  if !text.hasSuffix(suffix) {
    Caller(fileID, filePath, line).fail("\"\(suffix)\" does not end \"\(text)\"", comment())
  }
}

package func expectEmpty(
  _ elements: some Collection, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line
) {
  if !elements.isEmpty { Caller(fileID, filePath, line).fail("\(elements) is not empty", comment()) }
}

/// Like `#expect(elements.allSatisfy(condition))`.
package func expectEach<Element>(
  _ elements: some Sequence<Element>, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line,
  satisfies condition: (Element) throws -> Bool
) rethrows {
  guard let element = try elements.first(where: { try !condition($0) }) else { return }
  Caller(fileID, filePath, line).fail("it is false for \(element)", comment())
}

/// Like `#expect(elements.contains(where: condition))`.
package func expectAny<Element>(
  _ elements: some Sequence<Element>, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line,
  satisfies condition: (Element) throws -> Bool
) rethrows {
  if try !elements.contains(where: condition) {
    Caller(fileID, filePath, line).fail("it is false for all of \(elements)", comment())
  }
}

/// Like `#expect(!elements.contains(where: condition))`.
package func expectNone<Element>(
  _ elements: some Sequence<Element>, _ comment: @autoclosure () -> Comment? = nil,
  fileID: String = #fileID, filePath: String = #filePath, line: Int = #line,
  satisfies condition: (Element) throws -> Bool
) rethrows {
  guard let element = try elements.first(where: condition) else { return }
  Caller(fileID, filePath, line).fail("it is true for \(element)", comment())
}
