/// What a ``Swarm`` knows of the system under test: what can take effect there, and what the system must survive.
package struct SwarmTarget {
  /// What the nodes of a Maelstrom workload guarantee.
  package struct Nodes {
    /// Whether they lose no acknowledged data when they are killed.
    package var survivesKills = true
    /// Whether they are built in, and store their data on a disk.
    package var isDurable = false
    /// Whether a node that has lost its disk makes the others wait at most, and never makes them wrong.
    package var isSafeWithoutDisk = false
    /// Whether a node that is left alone acknowledges nothing.
    package var waitsForReplica = false
    /// Whether they take any JSON as a value, and survive lasting faults and rolling restarts.
    package var isHardened = false

    package init() {}
  }

  /// The structure of a Compose project.
  package struct Project {
    package var setupJobs: Set<String> = []
    /// The services that write to a volume.
    package var writers: Set<String> = []
    /// The services that a server depends on.
    package var backends: Set<String> = []
    /// The services that are recreated only on request.
    package var keptContainers: [String] = []
    /// The project must work without any `count` members of each group.
    package var lossGroups: [(count: Int, members: [String])] = []
    package var hasCommands = false
    /// Whether the only drivers are suites, which run once and decide how long the test takes.
    package var isSuite = false
    /// Nil unless the swarm places its faults within the suite of `--run`.
    package var suiteTiming: SuiteTiming?
    /// Whether any test command can run after the drivers.
    package var hasFinalCommand = false
    /// Whether the service of `--until` decides how long the test takes.
    package var endsWithService = false

    package init() {}
  }

  package var nodes = Nodes()
  /// Nil for other targets.
  package var project: Project?
  /// Whether the nodes are programs with directories that simulated disks can hold.
  package var hasDataDirectories = false

  package init() {}
}
