package import EddyHistory
package import EddyWire

/// A line that a program has written for the test.
package struct EventLine {
  package let bytes: UnsafeRawBufferPointer
  /// The fields of its JSON object; empty if it is not an object.
  package let fields: [(name: String, value: RawJSON)]
  package let writer: EventWriter

  /// Whether a line of standard output or standard error is meant for the test. It may follow a BOM and blanks.
  package static func isEvent(_ line: UnsafeRawBufferPointer) -> Bool {
    var index: Int = line.count > 3 && line[0] == 0xEF && line[1] == 0xBB && line[2] == 0xBF ? 3 : 0
    while index < line.count, line[index] <= UInt8(ascii: " ") { index += 1 }
    guard index < line.count, line[index] == UInt8(ascii: "{") else { return false }
    index += 1
    while index < line.count, line[index] <= UInt8(ascii: " ") { index += 1 }
    // Every Maelstrom message comes this far.
    guard index + 1 < line.count, line[index + 1] == UInt8(ascii: "e") || line[index + 1] == UInt8(ascii: "a")
    else { return false }
    let key = line[index...]
    return key.starts(with: #""eddy_operation""#.utf8) || key.starts(with: #""antithesis_"#.utf8)
  }

  /// Whether a line without a newline is complete all the same. Its process may never write more.
  package static func isWholeObject(_ line: ArraySlice<UInt8>) -> Bool {
    guard line.last == UInt8(ascii: "}"), let start = line.firstIndex(of: UInt8(ascii: "{")) else {
      return false
    }
    var reader = JSONReader(Array(line[start...]))
    return (try? reader.readRaw()) != nil
  }

  /// Whether the text after the last newline of a standard stream is a complete line for the test.
  package static func isWholeEvent(_ line: [UInt8]) -> Bool {
    line.withUnsafeBytes(isEvent) && isWholeObject(line[...])
  }
}
