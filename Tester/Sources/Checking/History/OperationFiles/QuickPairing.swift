import EddyTiming
import EddyWire

/// Pairs the lines of an ordinary history, in which each client invokes an operation and then completes it.
///
/// It gives the same history as ``OperationLines``, several times faster, because it makes no ``Operation`` and no
/// `String` for a line. At the first line that needs a guess or is wrong, it gives up.
///
/// It is a class, because a mutating method of a struct would copy the table for each line.
final class QuickPairing {
  private struct Client {
    /// Its number in ``LineClients``.
    let number: Int
    var process = 0
    /// Its first process, if it has another process now; else -1.
    var firstProcess = -1
    var needsProcess = true
    var invocation: LineTable.Row?
    /// The invocation's function as a number of ``LineTable/names``, or -1 for `txn`.
    var function: Int32 = -1
  }

  private let table: LineTable
  private let origins: [String]
  @exclusivity(unchecked) private var lineClients = LineClients()
  /// By writer and process.
  @exclusivity(unchecked) private var clientNumbers = ByteTable()
  @exclusivity(unchecked) private var clients: [Client] = []
  /// By function, node, first process and client: a label of the history.
  @exclusivity(unchecked) private var labelNumbers = ByteTable()
  @exclusivity(unchecked) private var labels: [Int] = []
  @exclusivity(unchecked) private var buffer: [UInt8] = []

  init(_ table: LineTable, origins: [String]) {
    self.table = table
    self.origins = origins
    lineClients.showsOrigins = origins.count > 1
  }

  /// Adds a row to the history. Returns false if the row is not ordinary.
  func add(_ row: LineTable.Row, at time: Instant, to history: inout History) -> Bool {
    guard let kind = row.kind else { return false }
    let index = clientNumbers.number(of: Int(row.writer), Int(row.process))
    if index == clients.count {
      let number = lineClients.addClient(
        named: name(row.process), by: row.eventWriter, in: origins[Int(row.writer)], to: &history.source)
      clients.append(Client(number: number))
    }
    guard (kind == .invoke) == (clients[index].invocation == nil) else { return false }
    let invocation = clients[index].invocation ?? row
    guard invocation.function >= 0, row.function < 0 || row.function == invocation.function else {
      return false
    }
    if kind == .invoke { begin(row, of: index) }
    let client = clients[index]
    var entry = NewEntry(
      time: time, process: .client(client.process), kind: kind, isFinal: row.isFinal || invocation.isFinal,
      label: label(of: client, node: row.node < 0 ? invocation.node : row.node, in: &history))
    if row.hasRareParts {
      guard let line = try? table.line(of: row),
        line.misplacedField(for: name(client.function) ?? "txn") == nil
      else { return false }
      if kind != .invoke { entry.error = line.error }
    }
    guard add(entry, of: row, invocation, client, to: &history) else { return false }
    guard kind != .invoke else { return true }
    clients[index].invocation = nil
    if kind == .info, !table.withTexts(of: invocation, { $1?.isTransaction(orEmpty: false) == true }) {
      lineClients.retireProcess(of: client.number)
      clients[index].needsProcess = true
    }
    return true
  }

  private func name(_ number: Int32) -> String? { number < 0 ? nil : table.names[Int(number)] }

  private func begin(_ row: LineTable.Row, of index: Int) {
    if clients[index].needsProcess {
      let process = lineClients.process(of: clients[index].number, named: name(row.process))
      clients[index].process = process.number
      clients[index].firstProcess = process.first == process.number ? -1 : process.first
      clients[index].needsProcess = false
    }
    let isTransaction =
      table.withTexts(of: row) { $0 == nil && $1?.isTransaction(orEmpty: false) == true }
      && name(row.function).map(OperationLine.isNameOfTransactions) == true
    clients[index].function = isTransaction ? -1 : row.function
    clients[index].invocation = row
  }

  private func label(of client: Client, node: Int32, in history: inout History) -> Int {
    let given: Int32 = client.invocation?.client ?? -1
    let number = withUnsafeBytes(of: (client.firstProcess, client.function, node, given)) {
      labelNumbers.number(of: $0)
    }
    if number == labels.count {
      let first = client.firstProcess < 0 ? name(given) : EntryLabel.name(ofFirstProcess: client.firstProcess)
      labels.append(
        history.number(
          of: EntryLabel(function: name(client.function) ?? "txn", node: name(node), client: first)))
    }
    return labels[number]
  }

  /// Adds an entry with the value that follows from the keys and values of its row and its invocation.
  private func add(
    _ entry: NewEntry, of row: LineTable.Row, _ invocation: LineTable.Row, _ client: Client,
    to history: inout History
  ) -> Bool {
    let table = table
    return table.withTexts(of: invocation) { askedKey, argument in
      table.withTexts(of: row) { ownKey, ownValue in
        let value = ownValue ?? argument
        guard let key = ownKey ?? askedKey else {
          history.add(entry, value: value?.bytes)
          return true
        }
        guard askedKey?.bytes.elementsEqual(key.bytes) ?? true, !key.hasParts else { return false }
        if value?.isArray == true {
          RawJSON.keyed(value?.json, by: key.json, function: name(client.function) ?? "").withUnsafeBytes {
            history.add(entry, value: $0)
          }
          return true
        }
        buffer.removeAll(keepingCapacity: true)
        buffer.append(UInt8(ascii: "["))
        buffer += key.bytes
        buffer.append(UInt8(ascii: ","))
        if let value { buffer += value.bytes } else { buffer += "null".utf8 }
        buffer.append(UInt8(ascii: "]"))
        buffer.withUnsafeBytes { history.add(entry, value: $0) }
        return true
      }
    }
  }
}
