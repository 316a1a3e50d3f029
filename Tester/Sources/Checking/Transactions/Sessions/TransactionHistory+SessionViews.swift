import EddyHistory

// What each transaction must see under a session guarantee. Only the latest writer of a client matters for a key, because
// the order of the client puts the others before it.

extension TransactionHistory {
  private struct ClientKey: Hashable {
    let client: Operation.Process
    let key: Int
  }

  /// The reads of versions that other transactions have left, or of the initial state.
  func foreignReads(of id: Int) -> some Sequence<Int> {
    accesses(of: id).lazy.filter { !$0.isWrite && $0.isExternal }.map(\.version).filter {
      !versions[$0].isAmbiguous && versions[$0].writer != id
    }
  }

  /// The versions that a transaction leaves, and that no other one writes.
  func finalWrites(of id: Int) -> some Sequence<Int> {
    accesses(of: id).lazy.filter { $0.isWrite && $0.isExternal }.map(\.version).filter {
      !versions[$0].isAmbiguous
    }
  }

  func viewsOfOwnWrites(in history: History) -> [SessionView] {
    var views: [SessionView] = []
    var latest: [ClientKey: (writer: Int, version: Int)] = [:]
    for (id, transaction) in transactions.enumerated() where transaction.status == .committed {
      let client: Operation.Process = history.process(of: Int(transaction.operation))
      for read in foreignReads(of: id) {
        guard let own = latest[ClientKey(client: client, key: key(of: read))] else { continue }
        views.append(SessionView(reader: id, read: read, writer: own.writer, written: own.version))
      }
      for version in finalWrites(of: id) {
        latest[ClientKey(client: client, key: key(of: version))] = (id, version)
      }
    }
    return views
  }

  func viewsOfEarlierReads(in history: History) -> [SessionView] {
    var views: [SessionView] = []
    // A transaction may have read several versions of a key.
    var latest: [ClientKey: (reader: Int, versions: [Int])] = [:]
    for (id, transaction) in transactions.enumerated() where transaction.status == .committed {
      let client: Operation.Process = history.process(of: Int(transaction.operation))
      var seen: [Int: [Int]] = [:]
      for read in foreignReads(of: id) {
        if committedWriter(of: read) != nil { seen[key(of: read), default: []].append(read) }
        guard let earlier = latest[ClientKey(client: client, key: key(of: read))] else { continue }
        for version in earlier.versions {
          guard let writer = committedWriter(of: version) else { continue }
          views.append(
            SessionView(
              reader: id, read: read, writer: writer, written: version, earlierReader: earlier.reader))
        }
      }
      // Any order: each key has its own entry.
      for (key, versions) in seen { latest[ClientKey(client: client, key: key)] = (id, versions) }
    }
    return views
  }

  func viewsOfReadTransactions() -> [SessionView] {
    var views: [SessionView] = []
    forEachPartialView { view in
      guard !versions[view.read].isAmbiguous else { return }
      views.append(
        SessionView(reader: view.reader, read: view.read, writer: view.writer, written: view.written))
    }
    return views
  }
}
