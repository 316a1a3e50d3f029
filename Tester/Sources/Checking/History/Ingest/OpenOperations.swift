import EddyWire

/// The invocations of `eddy_operation` lines that wait for their completions.
struct OpenOperations: Sendable {
  /// What two writers have in common, the most first.
  enum Kinship: Int, CaseIterable, Comparable {
    case thread, process, command, node

    static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
  }

  /// The writers that have a thread, a process, a command or a node in common.
  struct Owner: Hashable {
    private(set) var writer: EventWriter
    private var kinship: Kinship

    init(_ kinship: Kinship, of writer: EventWriter) {
      self.writer = writer
      self.kinship = kinship
      if kinship > .thread { self.writer.thread = 0 }
      if kinship > .process { self.writer.process = 0 }
      if kinship > .command { self.writer.command = nil }
    }
  }

  struct Invocation {
    let line: OperationLine
    let writer: EventWriter
    /// The entry in the history.
    let entry: Operation
    /// The number of its client, counted from 0.
    let client: Int
    /// The writers among which its client moves.
    let kinship: Kinship
    /// The value, for comparison with completions. It is decoded only if invocations without a process overlap.
    fileprivate(set) var pattern: JSONValue?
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

  /// The invocations that name their process, in no order.
  private var named: [Invocation] = []
  /// By client: the index of its invocation in `named`, or -1.
  private var positions: [Int32] = []
  private(set) var unnamed: [Invocation] = []

  var isEmpty: Bool { named.isEmpty && unnamed.isEmpty }

  func isOpen(_ client: Int) -> Bool { client < positions.count && positions[client] >= 0 }

  mutating func add(_ invocation: consuming Invocation) {
    guard invocation.line.process == nil else {
      while positions.count <= invocation.client { positions.append(-1) }
      positions[invocation.client] = Int32(named.count)
      return named.append(invocation)
    }
    unnamed.append(invocation)
    for index in unnamed.indices.suffix(2) where unnamed.count > 1 && unnamed[index].pattern == nil {
      unnamed[index].pattern = unnamed[index].line.value?.decoded()
    }
  }

  /// Removes the invocations of some writers, and returns them in their order.
  mutating func remove(where hasEnded: (EventWriter) -> Bool) -> [Invocation] {
    let ended = (named + unnamed).sorted { $0.entry.index < $1.entry.index }.filter { hasEnded($0.writer) }
    for invocation in ended { remove(invocation) }
    return ended
  }

  private mutating func remove(_ invocation: Invocation) {
    if invocation.line.process != nil {
      _ = removeNamed(of: invocation.client)
    } else {
      unnamed.removeAll { $0.entry.index == invocation.entry.index }
    }
  }

  private mutating func removeNamed(of client: Int) -> Invocation {
    let position = Int(positions[client])
    named.swapAt(position, named.count - 1)
    positions[named[position].client] = Int32(position)
    positions[client] = -1
    return named.removeLast()
  }

  /// Finds and removes the invocation of a completion.
  ///
  /// - Parameter client: The client that the completion names, if its writer has used that name before.
  mutating func take(for completion: OperationLine, by writer: EventWriter, of client: Int?) -> Match {
    if let client, isOpen(client) {
      let fits = completion.mayComplete(named[Int(positions[client])].line)
      return fits ? .one(removeNamed(of: client), .thread, isGuess: false) : .none
    }
    if completion.process == nil, unnamed.count == 1, unnamed[0].writer == writer,
      completion.mayComplete(unnamed[0].line)
    {
      return .one(unnamed.removeLast(), .thread, isGuess: false)
    }
    // A script that is a service has its lines written by its children, and a log may continue in another file.
    let match =
      completion.process == nil
      ? find(completion, writer) : Self.match(namedCandidates(for: completion, writer), .thread) ?? .none
    switch match {
    case .one(let invocation, _, _), .ambiguous(let invocation, _): remove(invocation)
    case .none: break
    }
    return match
  }

  private func namedCandidates(for completion: OperationLine, _ writer: EventWriter) -> [Invocation] {
    guard named.count <= Self.limit else { return [] }
    return named.filter {
      $0.line.process == completion.process ?? $0.line.process && $0.writer.node == writer.node
        && completion.mayComplete($0.line)
    }.sorted { $0.entry.index < $1.entry.index }
  }

  private func find(_ completion: OperationLine, _ writer: EventWriter) -> Match {
    var possible = unnamed.filter { $0.writer.node == writer.node && completion.mayComplete($0.line) }
    // Only the invocation may name the process.
    if possible.isEmpty { possible = namedCandidates(for: completion, writer) }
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
