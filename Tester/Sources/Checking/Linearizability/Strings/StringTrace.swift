import EddyHistory

/// An operation on one string that took effect, or may have.
struct StringOperation {
  enum Function: String {
    case get, put, append
  }

  var function: Function
  /// What it has read or written, in UTF-8.
  var text: [UInt8]
  /// The indices in the history. The completion is ``RegisterOperation/never`` if the outcome is unknown.
  var invocation: Int32
  var completion: Int32

  var isDefinite: Bool { completion != RegisterOperation.never }
  var lastEvent: Int { Int(isDefinite ? completion : invocation) }
}

/// The operations on one string, and the ways in which puts and appends make what gets have returned.
///
/// A value is a beginning of a result that a put and appends can make. Equal beginnings are one value, so each is taken
/// apart only once. The initial value counts as a put that ends before all else.
struct StringTrace {
  struct Value {
    var length: Int
    /// The number of sequences of operations that make it; 2 stands for more.
    var ways = 0
    /// The last step of one of them: the value before it, or nil for a put, and the text's number.
    var source: (value: Int?, text: Int) = (nil, 0)
    /// The appends that lead to other values.
    var steps: [(text: Int, value: Int)] = []
    /// The last completion of a get that it may lead to; -1 for none.
    var lastUse: Int32 = -1
    /// The least and the greatest rank of such a get.
    var ranks = (first: Int.max, last: -1)
  }

  /// The initial value first, then in the order of their invocations.
  let operations: [StringOperation]
  let puts: TextTable
  let appends: TextTable
  private(set) var values: [Value] = []
  /// By operation: a get's value, or the number of a write's text. -1 for a result that nothing makes.
  private(set) var numbers: [Int]
  /// By operation: a get's place in the order of the results.
  private(set) var ranks: [Int]
  /// By text of a put: its value; -1 if no result begins with it.
  private(set) var valuesOfPuts: [Int]
  /// By get whose result nothing makes: the length of the longest beginning that is a value; -1 if there is none.
  private(set) var madeLengths: [Int: Int] = [:]

  /// - Complexity: O(n log n) comparisons of texts.
  init(_ operations: [StringOperation], initial: [UInt8]) {
    // An append of nothing fits anywhere.
    let all =
      [StringOperation(function: .put, text: initial, invocation: -1, completion: -1)]
      + operations.filter { $0.function != .append || !$0.text.isEmpty }
    self.operations = all
    (puts, appends) = (TextTable(.put, in: all), TextTable(.append, in: all))
    numbers = all.map { _ in -1 }
    ranks = numbers
    valuesOfPuts = puts.texts.map { _ in -1 }
    for table in [puts, appends] {
      for (text, writers) in table.writers.enumerated() { for writer in writers { numbers[writer] = text } }
    }
    let gets = all.indicesSortedByText(of: .get)
    // By length: the value that the current result begins with, or -1.
    var path: [Int] = []
    for (rank, get) in gets.enumerated() {
      let text = all[get].text
      extend(
        &path, to: text, sharing: rank == 0 ? -1 : all[gets[rank - 1]].text.commonLength(with: text[...]))
      (numbers[get], ranks[get]) = (path[text.count], rank)
      if numbers[get] < 0 {
        madeLengths[get] = path.lastIndex { $0 >= 0 } ?? -1
      } else {
        values[numbers[get]].isUsed(until: all[get].completion, ranks: (rank, rank))
      }
    }
    for value in values.indices.sorted(by: { values[$0].length > values[$1].length }) {
      for (_, next) in values[value].steps {
        values[value].isUsed(until: values[next].lastUse, ranks: values[next].ranks)
      }
    }
  }

  /// Finds the values among the beginnings of a result that are longer than what it shares with the one before.
  private mutating func extend(_ path: inout [Int], to text: [UInt8], sharing shared: Int) {
    path.removeLast(path.count - (shared + 1))
    path += repeatElement(-1, count: text.count - shared)
    func reach(_ length: Int, by number: Int, from source: Int?, ways: Int) -> Int {
      if path[length] < 0 {
        path[length] = values.count
        values.append(Value(length: length, source: (source, number)))
      }
      values[path[length]].ways = min(2, values[path[length]].ways + ways)
      return path[length]
    }
    for put in puts.beginnings(of: text[...], longerThan: shared) {
      valuesOfPuts[put] = reach(puts.texts[put].count, by: put, from: nil, ways: puts.writers[put].count)
    }
    guard shared < text.count else { return }
    for length in max(0, min(text.count, shared + 1 - appends.longest))..<text.count where path[length] >= 0 {
      let source = path[length]
      for append in appends.beginnings(of: text[length...], longerThan: shared - length) {
        let ways = values[source].ways * appends.writers[append].count
        let next = reach(length + appends.texts[append].count, by: append, from: source, ways: ways)
        values[source].steps.append((append, next))
      }
    }
  }

  /// Whether it is known which operations made the result of a get, or that none did.
  func isPlain(_ get: Int) -> Bool { numbers[get] < 0 || values[numbers[get]].ways == 1 }

  /// The operation that makes a value in its only way.
  func writer(of value: Int) -> Int {
    let (before, text) = values[value].source
    return (before == nil ? puts : appends).writers[text][0]
  }

  /// The operations that make a value in its only way, the last first.
  func writers(of value: Int) -> [Int] { sequence(first: value) { values[$0].source.value }.map(writer) }
}

extension StringTrace.Value {
  fileprivate mutating func isUsed(until completion: Int32, ranks: (first: Int, last: Int)) {
    lastUse = max(lastUse, completion)
    self.ranks = (min(self.ranks.first, ranks.first), max(self.ranks.last, ranks.last))
  }
}

/// The different texts of one function.
struct TextTable {
  /// Sorted.
  private(set) var texts: [[UInt8]] = []
  /// By text: its operations, in their order.
  private(set) var writers: [[Int]] = []
  /// By text: the longest other one that it begins with, or -1.
  private var parents: [Int] = []
  private(set) var longest = 0

  init(_ function: StringOperation.Function, in operations: [StringOperation]) {
    for index in operations.indicesSortedByText(of: function) {
      let text = operations[index].text
      if texts.last != text {
        parents.append(longestBeginning(of: text[...], upTo: texts.count - 1))
        texts.append(text)
        writers.append([])
        longest = max(longest, text.count)
      }
      writers[writers.count - 1].append(index)
    }
  }

  /// The numbers of the texts that some bytes begin with, the longest first.
  func beginnings(of bytes: ArraySlice<UInt8>, longerThan length: Int) -> [Int] {
    guard length < min(longest, bytes.count) else { return [] }
    var number = longestBeginning(of: bytes, upTo: texts.partitioningIndex { $0.follows(bytes) } - 1)
    var found: [Int] = []
    while number >= 0, texts[number].count > length {
      found.append(number)
      number = parents[number]
    }
    return found
  }

  /// - Parameter last: The last text that does not follow the bytes, or -1. It begins with all that they begin with.
  private func longestBeginning(of bytes: ArraySlice<UInt8>, upTo last: Int) -> Int {
    guard last >= 0 else { return -1 }
    let common = texts[last].commonLength(with: bytes)
    var number = last
    while number >= 0, texts[number].count > common { number = parents[number] }
    return number
  }
}

extension [StringOperation] {
  /// The operations of one function, in the order of their texts. Equal texts keep their order.
  ///
  /// The texts are copied into one buffer, because retaining two arrays costs more than comparing them.
  fileprivate func indicesSortedByText(of function: StringOperation.Function) -> [Int] {
    var (bytes, entries) = ([UInt8](), [(index: Int, range: Range<Int>)]())
    for index in indices where self[index].function == function {
      entries.append((index, bytes.count..<bytes.count + self[index].text.count))
      bytes += self[index].text
    }
    bytes.withUnsafeBytes { bytes in
      entries.sort {
        let (one, other) = (
          UnsafeRawBufferPointer(rebasing: bytes[$0.range]), UnsafeRawBufferPointer(rebasing: bytes[$1.range])
        )
        let common = one.commonPrefixCount(with: other)
        return common < other.count && (common == one.count || one[common] < other[common])
      }
    }
    return entries.map(\.index)
  }
}

extension [UInt8] {
  /// The number of first bytes that are the same in both.
  func commonLength(with other: ArraySlice<UInt8>) -> Int {
    withUnsafeBytes { mine in other.withUnsafeBytes { mine.commonPrefixCount(with: $0) } }
  }

  fileprivate func follows(_ other: ArraySlice<UInt8>) -> Bool {
    let common = commonLength(with: other)
    return common < count && (common == other.count || self[common] > other[other.startIndex + common])
  }
}
