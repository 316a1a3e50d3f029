/// The disks of a simulated run: each node has one, which survives the node's kills.
public struct DiskConditions: Sendable, Equatable {
  /// The time of a sync that has something to write.
  public var latency: Duration
  /// The faults of every disk.
  public var faults: [DiskFault]
  /// Whether a sync fails now and then with an error of the device: `--disk-faults fail`.
  public var syncsFail = false
  /// Whether only what POSIX promises is durable, and not what ext4 adds: `--disk-faults strict`.
  public var isStrict = false
  /// Whether the run has the fault `power-loss`, so that a kill is never a power loss.
  package var areKillsHarmless = false
  package var keptWrites: [KeptWrites] = []

  /// How often a slow disk's sync takes how much longer, and the longest time for which a disk is full.
  package static let slowness = (probability: 0.1, factor: 10)
  package static let longestFullness = Duration.seconds(2)

  /// Whether a kill is a power loss.
  package var killsLosePower: Bool { !areKillsHarmless && (faults.contains(.lose) || faults.contains(.tear)) }

  /// Disks, by default fast and without faults.
  public init(latency: Duration = .milliseconds(1), faults: [DiskFault] = []) {
    self.latency = latency
    self.faults = faults
  }
}

extension DiskConditions {
  /// The conditions of one node's disk.
  package func of(node: String) -> DiskConditions {
    var own: DiskConditions = self
    own.keptWrites.removeAll { !$0.applies(to: node) }
    return own
  }

  /// The files that keep their changes in a node's power loss, which is counted from 1. An empty name stands for all.
  package func keptFiles(inLoss number: Int) -> [String] {
    keptWrites.filter { $0.firstLoss <= number }.map(\.file)
  }

  private static let switches: [(name: String, path: any WritableKeyPath<Self, Bool> & Sendable)] = [
    ("fail", \.syncsFail), ("strict", \.isStrict),
  ]

  /// The words that `--disk-faults` takes.
  package static let allFaultNames = DiskFault.allCases.map(\.rawValue) + switches.map(\.name)

  /// The value of `--disk-faults`: the names of ``faults``, then `fail` and `strict`.
  package var faultNames: [String] {
    get { faults.map(\.rawValue) + Self.switches.filter { self[keyPath: $0.path] }.map(\.name) }
    set {
      faults = newValue.compactMap(DiskFault.init(rawValue:))
      for (name, path) in Self.switches { self[keyPath: path] = newValue.contains(name) }
    }
  }
}

/// A fault of a simulated disk.
///
/// Without ``lose`` and ``tear`` a kill loses nothing that was handed to the disk, as when a process ends and its
/// kernel does not. Neither does it in a run with the fault `power-loss`: there they say what a power loss does.
public enum DiskFault: String, Sendable, CaseIterable {
  /// A kill loses what was not synced.
  case lose
  /// A kill tears the write that was not synced at a random byte; what is before it stays. With ``lose`` half of the
  /// kills do this.
  case tear
  /// One sync in ten takes ten times as long.
  case slow
  /// The disk is full from time to time, for up to two seconds: a sync fails.
  case full
}
