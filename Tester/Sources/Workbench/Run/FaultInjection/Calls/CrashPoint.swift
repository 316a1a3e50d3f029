/// The place of a byte string in the file that holds a run's crash states.
package typealias BlobID = Int

/// One of the states that a crash can leave on a disk.
package struct SavedState: Equatable, Sendable, BitwiseCopyable {
  /// The number of the state that a kill leaves, and of the one without any unsynced change.
  package static let everything: Int = 1
  package static let nothing: Int = 2

  /// As in `--fault 'on fsync#1: power-loss it, state 4'`.
  package var number: Int
  /// Equal files give equal IDs.
  package let snapshot: BlobID
  /// The timestamps of the files.
  package let times: BlobID

  package init(number: Int, snapshot: BlobID, times: BlobID) {
    (self.number, self.snapshot, self.times) = (number, snapshot, times)
  }
}

/// A moment at which a node can crash: just before one of its calls, or just after it.
package struct CrashPoint: Sendable {
  package var isEntering: Bool
  /// How many states a power loss can leave, if the census counts them.
  package var stateCount: Int = 0
  /// The distinct states that the census has saved.
  package var states: [SavedState] = []
  /// What a command has printed so far; 0 if that is not recorded.
  package var output: BlobID = 0
  /// Whether the disk has any change.
  package var hasUsedDisk: Bool = false
  /// Whether the disk has missed a change, or could not save a state.
  package var isInexact: Bool = false
  /// At the exit of a command: whether processes that it has started still run.
  package var leavesProcesses: Bool = false

  package init(isEntering: Bool) { self.isEntering = isEntering }
}

/// What a run records of the calls of its programs.
package struct CensusRequest: Equatable, Sendable, BitwiseCopyable {
  /// What it records of the states that a crash at each call can leave.
  package enum States: Sendable, BitwiseCopyable { case none, counts, kills, all }

  package var states: States
  /// Whether the test command is what crashes. Its exit is then a call too.
  package var isOfCommand: Bool = false
  /// Whether the check after a crash sees what that command has printed.
  package var hasOutput: Bool = false

  package init(states: States = .none) { self.states = states }
}
