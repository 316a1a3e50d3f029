/// What many entries of a history have in common: their function, and who asks whom.
package struct EntryLabel: Hashable, Sendable {
  package let function: String
  package let node: String?
  package let client: String?
  /// The first process of a client that has continued under a new process number; nil for other clients.
  package let firstProcess: Int?

  /// `history.jsonl` records the first process in the field `client`, after this prefix.
  private static let processPrefix = "process "

  package static func name(ofFirstProcess number: Int) -> String { processPrefix + String(number) }

  package init(function: String, node: String?, client: String?) {
    self.function = function
    self.node = node
    self.client = client
    firstProcess = client.flatMap {
      $0.hasPrefix(Self.processPrefix) ? Int($0.dropFirst(Self.processPrefix.count)) : nil
    }
  }
}

/// The labels of a history, each with a number.
struct LabelTable: Sendable {
  private(set) var all: ContiguousArray<EntryLabel> = []
  private var numbers: [EntryLabel: Int] = [:]
  /// The last two labels of some processes, or -1: they are compared before the dictionary is asked.
  private var recent: ContiguousArray<Int32> = []
  private static let recentCount = 128

  subscript(number: Int) -> EntryLabel { all[number] }

  /// Replaces the function of each label.
  mutating func rename(to functions: [String]) {
    all = ContiguousArray(
      zip(all, functions).map { EntryLabel(function: $1, node: $0.node, client: $0.client) })
    numbers = [:]
  }

  /// The number of an operation's label.
  mutating func number(of operation: Operation) -> Int {
    if recent.isEmpty { recent = ContiguousArray(repeating: -1, count: 2 * Self.recentCount) }
    var place = 0
    if case .client(let process) = operation.process { place = 2 * (process & (Self.recentCount - 1)) }
    for known in [recent[place], recent[place + 1]] where known >= 0 && isLabel(Int(known), of: operation) {
      return Int(known)
    }
    let number = number(
      of: EntryLabel(function: operation.function, node: operation.node, client: operation.client))
    (recent[place], recent[place + 1]) = (Int32(number), recent[place])
    return number
  }

  mutating func number(of label: EntryLabel) -> Int {
    if let number = numbers[label] { return number }
    numbers[label] = all.count
    all.append(label)
    return all.count - 1
  }

  private func isLabel(_ number: Int, of operation: Operation) -> Bool {
    let label = all[number]
    return label.function == operation.function && label.client == operation.client
      && label.node == operation.node
  }
}

/// The different errors of a history, each with a number.
struct ErrorTable: Sendable {
  private var all: ContiguousArray<OperationError> = []
  private var numbers: [OperationError: Int] = [:]

  subscript(number: Int) -> OperationError { all[number] }

  mutating func number(of error: OperationError) -> Int {
    if let number = numbers[error] { return number }
    numbers[error] = all.count
    all.append(error)
    return all.count - 1
  }
}
