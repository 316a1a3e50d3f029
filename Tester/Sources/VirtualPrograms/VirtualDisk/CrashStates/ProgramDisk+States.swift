import EddyEventLoop
import EddyHistory
import EddyProcess
package import EddyRun
import EddyTiming

// The states that a crash can leave.

extension ProgramDisk {
  /// Which of the states at a moment are worth a check.
  package enum StateScope {
    case onlyKill
    /// Those that the newest change has added, except for single pages and names. Those remain possible until a sync.
    case newest
    case recent
    case all

    /// Without a limit, a command that renames many files would have a quadratic number of states.
    private static let recentLimit: Int = 32

    func contains(_ candidate: UnsyncedChanges.Candidate) -> Bool {
      switch self {
      case .onlyKill: candidate.state == .everything
      case .newest: candidate.age == 0 && !candidate.isSingle
      case .recent: candidate.age < Self.recentLimit
      case .all: true
      }
    }
  }

  /// The number of the last change.
  package func countChanges() -> Int {
    concludeWrite()
    return journal.last
  }

  /// The number of states that a crash can leave now.
  package func countStates() -> Int { changesAtRisk().states.count }

  /// Saves the states that a crash can leave now.
  package func saveStates(_ scope: StateScope, with times: FileTimes, into blobs: BlobFile) -> [SavedState] {
    let changes: UnsyncedChanges = changesAtRisk()
    var writer = SnapshotWriter(of: tree, with: times, into: blobs)
    var saved: [SavedState] = []
    attempt { () throws(Errno) in
      for (index, candidate) in changes.states.enumerated() where scope.contains(candidate) {
        let snapshot: BlobID = try writer.save(without: changes.lost(in: candidate.state))
        if !saved.contains(where: { $0.snapshot == snapshot }) {
          saved.append(SavedState(number: index + 1, snapshot: snapshot, times: try writer.saveTimes()))
        }
      }
    }
    return saved
  }

  package func save(_ bytes: [UInt8], into blobs: BlobFile) -> BlobID {
    attempt { () throws(Errno) in try blobs.add(bytes) } ?? 0
  }

  /// What a power loss would find. The writes to mapped files are noticed only in the copy, because noticing them earlier
  /// would change the states of later moments.
  private func changesAtRisk() -> UnsyncedChanges {
    concludeWrite()
    noticeClosings()
    journal.writeOld(at: now)
    var changes = UnsyncedChanges(journal)
    for file in mapped {
      for var change in mappedWrites(of: file, in: .everything) {
        changes.last += 1
        change.number = changes.last
        if !changes.entries.contains(where: { $0.inode === file }) {
          changes.entries.append(UnsyncedChanges.Entry(inode: file, data: file.data, names: []))
        }
        for index in changes.entries.indices where changes.entries[index].inode === file {
          changes.entries[index].data.add(change)
        }
      }
    }
    return changes
  }

  /// Makes a power loss at this instant leave the state with a number.
  package func chooseState(_ number: Int) { chosenState = (number, now) }

  /// Makes the part of the unsynced changes durable that survives the power loss.
  func keepSurvivors() {
    let changes = UnsyncedChanges(journal)
    if let (number, time) = chosenState.take(), time == now {
      let states: [UnsyncedChanges.Candidate] = changes.states
      guard number <= states.count else {
        countOfTooFewStates = states.count
        return
      }
      changes.lost(in: states[number - 1].state).apply(to: tree)
    } else if faults.conditions.faults.contains(.tear) {
      tear.lost(of: changes).apply(to: tree)
    }
  }

  /// Replaces the files of a node that has not started yet.
  package func restore(_ state: SavedState, from blobs: BlobFile, with times: FileTimes) {
    let snapshot = DiskSnapshot(state.snapshot, in: blobs)
    attempt { () throws(Errno) in try tree.restore(snapshot) }
    for (path, own) in snapshot.times(state.times) {
      if let file = FileStatus(tree.path + path) { times.set(own, of: file.id) }
    }
    // The disk has been in use.
    _ = journal.add(at: now)
  }
}
