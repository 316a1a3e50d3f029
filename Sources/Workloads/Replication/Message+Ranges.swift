import EddyNode

// Numbers of messages between nodes, within the limits that keep arithmetic on them safe.

extension Message {
  func integer(_ field: String, in range: Range<Int>) throws(RPCError) -> Int {
    let number = try integer(field)
    guard range.contains(number) else {
      throw .malformedRequest("the field \"\(field)\" must be in \(range)")
    }
    return number
  }

  /// An array of integers, one for each range.
  func integers(_ field: String, in ranges: [Range<Int>]) throws(RPCError) -> [Int] {
    let numbers = try value(field, as: [Int].self)
    guard numbers.count == ranges.count, zip(ranges, numbers).allSatisfy({ $0.contains($1) }) else {
      throw .malformedRequest("the field \"\(field)\" must hold integers in \(ranges)")
    }
    return numbers
  }
}

extension JSONReader {
  /// The next `count` elements of an array, at most four; 0 for those that are not there.
  mutating func readNextIntegers(_ count: Int) throws(JSONError) -> SIMD4<Int> {
    var (numbers, index) = (SIMD4<Int>(), 0)
    while index < count, try nextElement() {
      numbers[index] = try readInt()
      index += 1
    }
    return numbers
  }
}

extension Message {
  /// A message whose body has these fields, given as JSON without braces.
  ///
  /// - Parameter subject: What the error calls them.
  init(fields: some Sequence<UInt8>, of subject: String) throws(RPCError) {
    do throws(JSONError) {
      try self.init(
        parsing: Array(#"{"src":"","dest":"","body":{"type":"gossip","#.utf8) + fields + "}}".utf8)
    } catch {
      throw .malformedRequest("\(subject) is malformed: \(error.reason)")
    }
  }
}
