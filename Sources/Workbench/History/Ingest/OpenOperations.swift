import EddyWire

/// The invocations of `eddy_operation` lines that wait for their completions.
struct OpenOperations: Sendable {
  /// What two writers have in common, the most first.
  enum Kinship: Int, CaseIterable, Comparable {
    case thread, process, command, node

    static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
  }

  /// Who invokes one operation at a time: a name, or the writers of a kinship.
  struct Owner: Hashable {
    private(set) var writer: EventWriter
    private var kinship: Kinship
    private var name: String?

    init(_ kinship: Kinship, of writer: EventWriter) {
      (self.writer, self.kinship) = (writer, kinship)
      if kinship > .thread { self.writer.thread = 0 }
      if kinship > .process { self.writer.process = 0 }
      if kinship > .command { self.writer.command = nil }
    }

    /// A name is local to its command, and in a service to its process.
    init(named name: String, by writer: EventWriter) {
      self.init(writer.command == nil ? .process : .command, of: writer)
      self.name = name
    }
  }

  struct Invocation {
    let line: OperationLine
    let writer: EventWriter
    /// The entry in the history.
    let entry: Operation
    /// The first process number of its client.
    let client: Int
    /// The writers among which its client moves.
    let kinship: Kinship
    /// The value, for comparison; nil if the line names its process.
    let pattern: JSONValue?
  }

  enum Match {
    /// - Parameter isGuess: Whether only the thread speaks for it.
    case one(Invocation, Kinship, isGuess: Bool)
    /// The first of several that fit. It is no longer open.
    case ambiguous(Invocation, count: Int)
    case none
  }

  /// The most invocations without a process that may be open. A completion is compared with each.
  static let limit = 2_000

  private var named: [Owner: Invocation] = [:]
  private(set) var unnamed: [Invocation] = []

  func isOpen(_ owner: Owner) -> Bool { named[owner] != nil }

  mutating func add(_ invocation: Invocation) {
    guard let name = invocation.line.process else { return unnamed.append(invocation) }
    named[Owner(named: name, by: invocation.writer)] = invocation
  }

  /// Removes the invocations of some writers, and returns them in their order.
  mutating func remove(where hasEnded: (EventWriter) -> Bool) -> [Invocation] {
    // Any order: they are sorted.
    let ended = (Array(named.values) + unnamed).sorted { $0.entry.index < $1.entry.index }
      .filter { hasEnded($0.writer) }
    for invocation in ended { remove(invocation) }
    return ended
  }

  private mutating func remove(_ invocation: Invocation) {
    if let name = invocation.line.process {
      named[Owner(named: name, by: invocation.writer)] = nil
    } else {
      unnamed.removeAll { $0.entry.index == invocation.entry.index }
    }
  }

  /// Finds and removes the invocation of a completion.
  mutating func take(for completion: OperationLine, by writer: EventWriter) -> Match {
    let match = completion.process.map { find($0, completion, writer) } ?? find(completion, writer)
    switch match {
    case .one(let invocation, _, _), .ambiguous(let invocation, _): remove(invocation)
    case .none: break
    }
    return match
  }

  private func find(_ name: String, _ completion: OperationLine, _ writer: EventWriter) -> Match {
    if let own = named[Owner(named: name, by: writer)] {
      return completion.mayComplete(own.line) ? .one(own, .thread, isGuess: false) : .none
    }
    guard named.count <= Self.limit else { return .none }
    // A script that is a service has its lines written by its children, and a log may go on in another file.
    // Any order: they are sorted.
    let others = named.values.filter {
      $0.line.process == name && $0.writer.node == writer.node && completion.mayComplete($0.line)
    }
    return Self.match(others.sorted { $0.entry.index < $1.entry.index }, .thread) ?? .none
  }

  private func find(_ completion: OperationLine, _ writer: EventWriter) -> Match {
    var possible = unnamed.filter { $0.writer.node == writer.node && completion.mayComplete($0.line) }
    if possible.isEmpty, named.count <= Self.limit {
      // Only the invocation names the process. Any order: they are sorted.
      possible = named.values.filter { $0.writer.node == writer.node && completion.mayComplete($0.line) }
        .sorted { $0.entry.index < $1.entry.index }
    }
    let result = possible.count > 1 ? completion.value?.decoded() : nil
    func fits(_ invocation: Invocation) -> Bool {
      let nodes = (completion.node, invocation.line.node)
      guard nodes.0 == nil || nodes.1 == nil || nodes.0 == nodes.1 else { return false }
      return result.flatMap { invocation.pattern?.isRepeated(by: $0) } ?? true
    }
    for kinship in [Kinship.process, .command, .node] {
      let owner = Owner(kinship, of: writer)
      let kin = possible.filter { Owner(kinship, of: $0.writer) == owner }
      let fitting = kin.filter(fits)
      let best = fitting.isEmpty ? kin : fitting
      let own = best.filter { $0.writer == writer }
      if own.count == 1 { return .one(own[0], .thread, isGuess: best.count > 1) }
      if let match = Self.match(best, kinship) { return match }
    }
    return .none
  }

  private static func match(_ found: [Invocation], _ kinship: Kinship) -> Match? {
    found.first.map {
      found.count == 1 ? .one($0, kinship, isGuess: false) : .ambiguous($0, count: found.count)
    }
  }
}

extension JSONValue {
  /// Whether a result may answer this argument: it has all of it, with anything for `null`.
  fileprivate func isRepeated(by result: JSONValue) -> Bool {
    switch (self, result) {
    case (.null, _), (_, .null): true
    case (.array(let asked), .array(let got)):
      asked.count <= got.count && zip(asked, got).allSatisfy { $0.isRepeated(by: $1) }
    case (.object(let asked), .object(let got)):
      asked.allSatisfy { member in got[member.key].map(member.value.isRepeated) ?? true }
    // A key, and the key with its value.
    case (_, .array(let got)): got.first == self
    default: self == result
    }
  }
}
