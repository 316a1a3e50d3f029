package import EddyHistory
package import EddyTiming
package import EddyWire

// The lines that programs write for the test: assertions, operations and other events.

extension TestRun {
  /// What programs have asserted and said, and how commands have ended, on the driver's clock.
  package var testRecord: TestRecord {
    get { context.testRecord }
    _modify { yield &context.testRecord }
  }

  /// Takes a line that a program has written for the test, without its newline.
  ///
  /// - Returns: The members of its object, for a driver that knows more of them; empty if it is no object.
  @discardableResult
  package func observe(
    _ line: UnsafeRawBufferPointer, by writer: EventWriter, at now: Instant
  ) -> [(name: String, value: RawJSON)] {
    guard case .object(let object)? = try? JSONValue(parsing: String(decoding: line, as: UTF8.self)) else {
      return []
    }
    return object.map { ($0.key, RawJSON(encoding: $0.value)) }
  }
}
