package import EddyText
package import EddyTiming
package import EddyWire

/// Makes a history of the values of `eddy_operation` lines.
///
/// What cannot be known goes into the history as a ``LineAmbiguity``.
package struct OperationLines {
  private typealias Owner = OpenOperations.Owner

  /// What the lines without a process have shown of a program or a command.
  private struct Habits {
    /// Whether its clients are not its threads or processes, as goroutines, tasks and the children of a script are not.
    var moves = false
    var overlaps = false
    /// Whether a completion was paired by its thread alone.
    var hasGuessed = false
    var reported: Set<LineAmbiguity> = []
  }

  private static let advice = "Give each concurrent client a different value in the \"process\" field."

  private var open = OpenOperations()
  private var clients = LineClients()
  /// By owner: its clients that have no name and no open operation.
  private var idle: [Owner: [Int]] = [:]
  private lazy var parser = OperationLineParser(readsFiles: false)
  private var ignoredFields = IgnoredFields()
  private var readsFiles: Bool = false
  private var habits: [Owner: Habits] = [:]
  private var unusable: (count: Int, first: String, line: String)?

  package init() {}

  /// For lines in files, where a completion without an invocation becomes an entry.
  ///
  /// - Parameter hasSeveralOrigins: Whether explanations show a client without a name together with its file or container.
  init(hasSeveralOrigins: Bool) {
    clients.showsOrigins = hasSeveralOrigins
    readsFiles = true
  }

  /// Sentences on the lines that could not be used.
  package var problems: [Diagnostic] {
    unusable.map {
      [
        Diagnostic.note(
          .unusableOperations, "\($0.count.counted("`eddy_operation` line")) could not be used. \($0.first)",
          about: $0.line.withoutQuantities)
      ]
    } ?? []
  }

  /// A sentence on the fields that Eddy does not know; nil if there are none.
  package var noteOnFields: Diagnostic? {
    ignoredFields.warning.map {
      Diagnostic.note(.unknownFields, "Eddy \($0).", about: ignoredFields.names.joined(separator: ","))
    }
  }

  /// Adds an invocation or a completion to a history.
  ///
  /// - Parameters:
  ///   - node: The name of the writer's node.
  ///   - isFinal: Whether the writer runs after all faults and drivers.
  package mutating func add(
    _ value: RawJSON, by writer: EventWriter, on node: String, at time: Instant, to history: inout History,
    isFinal: Bool = false
  ) {
    do throws(MalformedEntry) {
      var line = try parser.line(of: value)
      ignoredFields.add(line.unknownFields, at: "\(time.clock) in \(node)")
      if isFinal { line.isFinal = true }
      // Operations of a test command have no default node. Those of a service's main process belong to that service.
      try add(line, by: writer, in: node, node: writer.command == nil ? node : nil, at: time, to: &history)
    } catch {
      refuse(value.description, of: "\(node) at \(time.clock)", because: "\(error)", at: time, in: &history)
    }
  }

  /// Notes a line that cannot be used.
  ///
  /// - Parameters:
  ///   - place: Where it is from, such as `ops.jsonl, line 7`.
  ///   - reason: The end of a sentence.
  package mutating func refuse(
    _ text: String, of place: String, because reason: String, at time: Instant, in history: inout History
  ) {
    let sentence = "\(place): \(text.shortened(to: 160)): \(reason)\(reason.hasSuffix(".") ? "" : ".")"
    unusable = (
      (unusable?.count ?? 0) + 1, unusable?.first ?? sentence, unusable?.line ?? text.shortened(to: 160)
    )
    history.append(LineAmbiguity.unusable.entry(sentence, at: time))
  }

  /// Completes the open operations of writers that have ended: their outcome is unknown.
  package mutating func abandon(
    where hasEnded: (EventWriter) -> Bool, at time: Instant, in history: inout History
  ) {
    for invocation in open.remove(where: hasEnded) {
      var entry = invocation.entry
      (entry.time, entry.kind) = (time, .info)
      entry.error = OperationError(name: "ended", text: "the program ended before it wrote the completion")
      history.append(entry)
      if let name = invocation.line.process { clients.forget(name, of: invocation.writer) }
    }
    clients.forgetNames(where: hasEnded)
    // A program that starts again may get the same process ids, and is another client. Any order: it is a dictionary.
    idle = idle.filter { !hasEnded($0.key.writer) }
  }

  /// - Parameters:
  ///   - origin: The writer's file or node.
  ///   - node: The node of an invocation that names none.
  mutating func add(
    _ line: OperationLine, by writer: EventWriter, in origin: String, node: String?, at time: Instant,
    to history: inout History
  ) throws(MalformedEntry) {
    // Faults are what Eddy has done, whatever a program says.
    guard line.process != "nemesis" else { return }
    let client = line.process.flatMap { clients.client(named: $0, by: writer) }
    if line.kind != .invoke, try complete(line, by: writer, of: client, at: time, in: &history) { return }
    var entry: Operation = try line.entry(at: time)
    entry.node = entry.node ?? node
    let (known, kinship) = try line.process == nil ? idleClient(of: writer) : (client, .thread)
    if let client, open.isOpen(client) {
      throw MalformedEntry(
        reason:
          "process \(line.process ?? "") invoked an operation before completing its previous one. \(Self.advice)"
      )
    }
    let invoker = known ?? clients.addClient(named: line.process, by: writer, in: origin, to: &history.source)
    let process = clients.process(of: invoker, named: line.process)
    entry.process = .client(process.number)
    if process.number != process.first { entry.client = EntryLabel.name(ofFirstProcess: process.first) }
    entry.index = history.add(entry)
    if line.kind == .invoke {
      if line.process == nil { noteOverlaps(of: writer) }
      open.add(.init(line: line, writer: writer, entry: entry, client: invoker, kinship: kinship))
      if line.process == nil { try report(on: writer, at: time, in: &history) }
    } else {
      if line.kind == .info, !keepsProcess(after: line) { clients.retireProcess(of: invoker) }
      if line.process == nil, entry.function != "txn" {
        idle[Owner(kinship, of: writer), default: []].append(invoker)
      }
    }
    try line.rejectMisplacedField(for: entry.function)
  }
}

// MARK: - Invocations

extension OperationLines {
  /// The client that continues with an invocation that names no process; nil for a new client.
  private mutating func idleClient(of writer: EventWriter) throws(MalformedEntry) -> (
    Int?, OpenOperations.Kinship
  ) {
    guard open.unnamed.count < OpenOperations.limit else {
      throw MalformedEntry(
        reason: "too many operations are in progress (\(OpenOperations.limit.grouped)). \(Self.advice)")
    }
    for kinship in OpenOperations.Kinship.allCases {
      if let client = idle[Owner(kinship, of: writer)]?.popLast() { return (client, kinship) }
    }
    return (nil, .thread)
  }

  private mutating func noteOverlaps(of writer: EventWriter) {
    guard !open.unnamed.isEmpty else { return }
    let (program, command) = (Owner(.process, of: writer), Owner(.command, of: writer))
    let others = open.unnamed.lazy.map(\.writer)
    guard others.contains(where: { Owner(.command, of: $0) == command }) else { return }
    habits[command, default: Habits()].overlaps = true
    guard others.contains(where: { Owner(.process, of: $0) == program }) else { return }
    habits[program, default: Habits()].overlaps = true
    if others.contains(writer) { habits[program]?.moves = true }
  }
}

// MARK: - Completions

extension OperationLines {
  /// Returns false if the line is an operation without an invocation.
  private mutating func complete(
    _ line: OperationLine, by writer: EventWriter, of client: Int?, at time: Instant,
    in history: inout History
  ) throws(MalformedEntry) -> Bool {
    switch open.take(for: line, by: writer, of: client) {
    case .none:
      let mayBeMismatch: Bool =
        line.process == nil ? !open.isEmpty : client.map(open.isOpen) == true || !open.unnamed.isEmpty
      if readsFiles, !mayBeMismatch, (try? line.entry(at: time)) != nil { return false }
      let whose = line.process.map { " of process \($0)" } ?? ""
      throw MalformedEntry(
        reason: "this completion matches no pending invocation\(whose) with the same \"f\" and \"key\"")
    case .ambiguous(let invocation, let count):
      close(invocation, with: line, by: writer, .thread, at: time, in: &history)
      throw MalformedEntry(
        reason: "this completion matches \(count.grouped) pending invocations. \(Self.advice)")
    case .one(let invocation, let kinship, let isGuess):
      close(invocation, with: line, by: writer, max(kinship, invocation.kinship), at: time, in: &history)
      try line.rejectMisplacedField(for: invocation.entry.function)
      guard invocation.line.process == nil else { return true }
      if isGuess { habits[Owner(.process, of: writer), default: Habits()].hasGuessed = true }
      if kinship > .thread {
        habits[Owner(min(kinship, .command), of: writer), default: Habits()].moves = true
      }
      try report(on: writer, at: time, in: &history)
      return true
    }
  }

  /// In a file, a session continues after a transaction with an unknown outcome, as it does in a recorded history.
  private func keepsProcess(after line: OperationLine) -> Bool {
    readsFiles && line.value?.withText { $0.isTransaction(orEmpty: false) } == true
  }

  private mutating func close(
    _ invocation: OpenOperations.Invocation, with line: OperationLine, by writer: EventWriter,
    _ kinship: OpenOperations.Kinship, at time: Instant, in history: inout History
  ) {
    _ = history.add(line.entry(at: time, completing: invocation.entry, asked: invocation.line))
    if line.kind == .info, !keepsProcess(after: invocation.line) {
      clients.retireProcess(of: invocation.client)
    }
    if invocation.line.process == nil {
      idle[Owner(kinship, of: writer), default: []].append(invocation.client)
    }
  }

  /// Notes the ambiguities that follow from the habits of a writer's program and command, each once.
  private mutating func report(on writer: EventWriter, at time: Instant, in history: inout History)
    throws(MalformedEntry)
  {
    guard !habits.isEmpty else { return }
    for owner in [Owner(.process, of: writer), Owner(.command, of: writer)] {
      guard let known = habits[owner], known.moves, known.overlaps else { continue }
      if habits[owner]?.reported.insert(.mixedClients).inserted == true {
        let sentence = "concurrent clients share threads or processes. \(Self.advice)"
        history.append(LineAmbiguity.mixedClients.entry(sentence, at: time))
      }
      if known.hasGuessed, habits[owner]?.reported.insert(.unusable).inserted == true {
        throw MalformedEntry(
          reason:
            "the program's clients share threads, so Eddy cannot tell which completion belongs to which "
            + "invocation. \(Self.advice)")
      }
    }
  }
}
