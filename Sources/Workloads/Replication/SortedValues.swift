import EddyNode

/// JSON values in sorted order. They are kept between calls, because a recorded run asks after every step,
/// and few steps add a value.
struct SortedValues {
  /// All values as long as they are integers of 64 bits, which clients add; nil afterwards.
  private var integers: SortedIntegers? = SortedIntegers()
  private var others = SortedOthers()
  /// The number of bytes read from the list so far.
  private var taken = 0

  /// The values in their order, separated by commas.
  var encoded: [UInt8] { integers?.encoded ?? others.encoded }

  /// Adds the new values of a list. The list is JSON with commas between values, and only grows.
  ///
  /// - Complexity: O(k log n) for k new values that are greater than the others, else O(n).
  mutating func take(_ list: [UInt8]) {
    guard list.count > taken else { return }
    let new = list[taken...].drop { $0 == UInt8(ascii: ",") }
    taken = list.count
    // Most steps add one value, and most values are greater than all before.
    if let integer = new.withUnsafeBytes(\.shortInteger), integers?.append(integer) == true { return }
    let text = [UInt8(ascii: "[")] + new + [UInt8(ascii: "]")]
    if integers != nil {
      var reader = JSONReader(text)
      if let added = try? [Int](reading: &reader) {
        integers?.insert(added)
        return
      }
      for integer in integers?.values ?? [] { others.insert(CanonicalJSON(RawJSON(integer))) }
      integers = nil
    }
    var reader = JSONReader(text)
    guard let added = try? [RawJSON](reading: &reader) else { preconditionFailure("a list is valid JSON") }
    for value in added { others.insert(CanonicalJSON(value)) }
  }
}

/// Integers in sorted order, with their JSON.
private struct SortedIntegers {
  private(set) var encoded: [UInt8] = []
  private(set) var values: [Int] = []
  /// By value: where its text ends in ``encoded``.
  private var ends: [Int] = []

  /// Adds a value behind all others. Returns false if it does not belong there.
  mutating func append(_ value: Int) -> Bool {
    if let last = values.last {
      guard value > last else { return false }
      encoded.append(UInt8(ascii: ","))
    }
    values.append(value)
    encoded.append(contentsOf: String(value).utf8)
    ends.append(encoded.count)
    return true
  }

  /// Adds values, and writes those behind the least of them anew.
  mutating func insert(_ new: [Int]) {
    let added = new.sorted()
    guard let least = added.first else { return }
    let position = values.countBelow(least)
    let rest = (values[position...] + added).sorted()
    values.replaceSubrange(position..., with: rest)
    ends.removeSubrange(position...)
    encoded.removeSubrange((ends.last ?? 0)...)
    if position > 0 { encoded.append(UInt8(ascii: ",")) }
    var writer = JSONWriter()
    for value in rest {
      writer.value(value)  // It also sets the commas between them.
      ends.append(encoded.count + writer.count)
    }
    writer.withUnsafeBytes { encoded.append(contentsOf: $0) }
  }
}

/// Values of any kind in sorted order, with their JSON.
private struct SortedOthers {
  private(set) var encoded: [UInt8] = []
  private var values: [CanonicalJSON] = []
  /// By value: where its text begins in ``encoded``.
  private var starts: [Int] = []

  mutating func insert(_ value: CanonicalJSON) {
    let comma = CollectionOfOne(UInt8(ascii: ","))
    let position = values.countBelow(value)
    values.insert(value, at: position)
    if position == starts.count {
      if !encoded.isEmpty { encoded += comma }
      starts.append(encoded.count)
      encoded += value.json.bytes
    } else {
      let start = starts[position]
      encoded.insert(contentsOf: Array(value.json.bytes) + comma, at: start)
      starts.insert(start, at: position)
      for later in (position + 1)..<starts.count { starts[later] += value.json.bytes.count + 1 }
    }
  }
}

extension Array where Element: Comparable {
  /// The number of elements less than this one, in a sorted array.
  func countBelow(_ element: Element) -> Int { countLeading { $0 < element } }
}

extension Array {
  /// The number of elements for which `isLeading` holds. They must come before all others.
  ///
  /// - Complexity: O(log n) in the number of the others: most searches end near the last element.
  func countLeading(where isLeading: (Element) -> Bool) -> Int {
    var (low, high, step) = (count, count, 1)
    while low > 0, !isLeading(self[low - 1]) {
      high = low - 1
      low = Swift.max(0, high - step)
      step *= 2
    }
    while low < high {
      let middle = (low + high) / 2
      if isLeading(self[middle]) { low = middle + 1 } else { high = middle }
    }
    return low
  }
}
