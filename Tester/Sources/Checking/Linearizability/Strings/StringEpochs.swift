/// Decides without a search whether operations on a string are linearizable, if each result can be made in only one way.
///
/// An epoch is a put, the appends that gets have seen after it, and those gets. In a linearization its operations are
/// adjacent, in the order that the results show. An append that no get has seen lies between two epochs, as a put that
/// nobody has read does. So the epochs must have an order as the values of a register do; see ``UniqueValueZones``.
///
/// - Complexity: O(n log n) in the operations and the appends that they have seen.
struct StringEpochs {
  private let trace: StringTrace
  private let members: Set<Int>
  /// By value that a get has seen, or that leads to one: the next such value.
  private var successors: [Int: Int] = [:]
  private var readers: [Int: [Int]] = [:]
  /// The first value of each epoch.
  private var starts: [Int] = []
  private var seen: Set<Int> = []

  /// - Parameter members: The gets that count, all of them plain, and the writes whose times count. Other writes may
  ///   take effect at any time, or never.
  static func areLinearizable(_ members: [Int], of trace: StringTrace) -> Bool {
    var epochs = StringEpochs(trace: trace, members: Set(members + [0]))
    return members.allSatisfy { trace.operations[$0].function != .get || epochs.add(get: $0) }
      && epochs.haveOrder(members)
  }

  private init(trace: StringTrace, members: Set<Int>) { (self.trace, self.members) = (trace, members) }

  /// Returns false if nothing makes the result, or if it needs a write at another place than other results do.
  private mutating func add(get: Int) -> Bool {
    var value = trace.numbers[get]
    guard value >= 0 else { return false }
    var isKnown = readers[value] != nil || successors[value] != nil
    readers[value, default: []].append(get)
    while !isKnown {
      guard seen.insert(trace.writer(of: value)).inserted else { return false }
      guard let before = trace.values[value].source.value else {
        starts.append(value)
        break
      }
      isKnown = readers[before] != nil
      guard successors.updateValue(value, forKey: before) == nil else { return false }
      value = before
    }
    return true
  }

  private func times(of operation: Int) -> (invocation: Int32, completion: Int32) {
    members.contains(operation)
      ? (trace.operations[operation].invocation, trace.operations[operation].completion)
      : (-1, RegisterOperation.never)
  }

  private func haveOrder(_ members: [Int]) -> Bool {
    // Each epoch is a value of a register, which has the number of its put.
    var register: [RegisterOperation] = []
    for start in starts {
      let put = trace.writer(of: start)
      var (firstEnd, lastStart) = (RegisterOperation.never, Int32(-1))
      var next: Int? = start
      while let value = next {
        let write = times(of: trace.writer(of: value))
        guard write.completion >= lastStart else { return false }
        (firstEnd, lastStart) = (min(firstEnd, write.completion), max(lastStart, write.invocation))
        let afterWrite = lastStart
        for reader in readers[value] ?? [] {
          let read = times(of: reader)
          guard read.completion >= afterWrite else { return false }
          (firstEnd, lastStart) = (min(firstEnd, read.completion), max(lastStart, read.invocation))
        }
        next = successors[value]
      }
      if put != 0 { register.append(.write(Int32(put), -1, RegisterOperation.never)) }
      register.append(.read(Int32(put), lastStart, max(firstEnd, 0)))
    }
    for index in members where !seen.contains(index) {
      let write = trace.operations[index]
      if write.function != .get { register.append(.write(Int32(index), write.invocation, write.completion)) }
    }
    return UniqueValueZones(RegisterTrace(register, initial: 0))?.isLinearizable == true
  }
}
