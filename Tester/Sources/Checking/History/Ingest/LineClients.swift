/// The clients that write `eddy_operation` lines, with their names and process numbers.
///
/// A client keeps its process number until an outcome is unknown, and no other client ever gets that number: checkers
/// take the operations of a process for those of one session.
struct LineClients: Sendable {
  private typealias Owner = OpenOperations.Owner

  private struct Client {
    let firstProcess: Int
    /// Nil if its next operation needs a new number.
    var process: Int?
  }

  /// The writers within which a name means one client: a command, or a process of a service.
  private struct Scope {
    let owner: Owner
    var names = ByteTable()
    /// By name: its client; nil if that client has ended.
    var clients: [Int?] = []
  }

  /// Whether a client without a name is shown with its origin.
  var showsOrigins = false
  private var clients: [Client] = []
  private var scopes: [Scope] = []
  private var scopeIndices: [Owner: Int] = [:]
  private var lastScope = 0
  private var takenProcesses: Set<Int> = []
  private var leastFreeProcess = 0
  /// The names under which explanations show clients.
  private var shownNames = ByteTable()

  /// The client that a name means for a writer; nil if the writer has not used the name.
  mutating func client(named name: String, by writer: EventWriter) -> Int? {
    let scope = scope(of: writer)
    return scopes[scope].names.find(name).flatMap { scopes[scope].clients[$0] }
  }

  /// Adds a client, and records its name in the history.
  ///
  /// - Parameter origin: The file or node of the writer, which tells clients with the same name apart.
  mutating func addClient(
    named name: String?, by writer: EventWriter, in origin: @autoclosure () -> String,
    to source: inout HistorySource
  ) -> Int {
    let process = newProcess(preferring: name.flatMap { Int($0) })
    clients.append(Client(firstProcess: process, process: process))
    var shown = name ?? String(process)
    if name == nil && showsOrigins || shownNames.find(shown) != nil { shown += " in \(origin())" }
    if shownNames.find(shown) != nil { shown += " (client \(process))" }
    _ = shownNames.number(of: shown)
    if shown != String(process) { source.clientNames[process] = shown }
    if let name {
      let scope = scope(of: writer)
      let number = scopes[scope].names.number(of: name)
      if number == scopes[scope].clients.count { scopes[scope].clients.append(nil) }
      scopes[scope].clients[number] = clients.count - 1
    }
    return clients.count - 1
  }

  /// The process of a client's next operation, and the client's first process.
  mutating func process(of client: Int, named name: String?) -> (number: Int, first: Int) {
    let number = clients[client].process ?? newProcess(preferring: name.flatMap { Int($0) })
    clients[client].process = number
    return (number, clients[client].firstProcess)
  }

  /// Notes that an operation of a client has an unknown outcome.
  mutating func retireProcess(of client: Int) { clients[client].process = nil }

  /// Makes the next use of a name by a writer a new client.
  mutating func forget(_ name: String, of writer: EventWriter) {
    let scope = scope(of: writer)
    if let number = scopes[scope].names.find(name) { scopes[scope].clients[number] = nil }
  }

  /// Forgets the names of writers that have ended. A program that starts again may get the same process ID.
  mutating func forgetNames(where hasEnded: (EventWriter) -> Bool) {
    guard scopes.contains(where: { hasEnded($0.owner.writer) }) else { return }
    scopes.removeAll { hasEnded($0.owner.writer) }
    scopeIndices = Dictionary(uniqueKeysWithValues: zip(scopes.map(\.owner), 0...))
    lastScope = 0
  }

  private mutating func scope(of writer: EventWriter) -> Int {
    let owner = Owner(writer.command == nil ? .process : .command, of: writer)
    if lastScope < scopes.count, scopes[lastScope].owner == owner { return lastScope }
    lastScope = scopeIndices[owner] ?? scopes.count
    if lastScope == scopes.count {
      scopeIndices[owner] = lastScope
      scopes.append(Scope(owner: owner))
    }
    return lastScope
  }

  private mutating func newProcess(preferring given: Int?) -> Int {
    if let given, (0..<1 << 31).contains(given), takenProcesses.insert(given).inserted { return given }
    while !takenProcesses.insert(leastFreeProcess).inserted { leastFreeProcess += 1 }
    return leastFreeProcess
  }
}
