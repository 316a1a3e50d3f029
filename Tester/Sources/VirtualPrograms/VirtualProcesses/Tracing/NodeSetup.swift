import EddyContainers
import EddyHistory
import EddyNetwork
import EddyRun
import EddyServices
import EddyVirtualDisk
import EddyVirtualKernel

/// Settings that all nodes of a run share.
struct NodeSetup {
  /// What the lines of standard output are.
  enum StandardOutput {
    /// Every line is a Maelstrom message.
    case messages
    /// A line is a message, an event for the test, or part of the log.
    case mixed
    /// A line is an event for the test, or part of the log.
    case log
  }

  /// What happens when a node's main program exits.
  enum ExitPolicy {
    /// The run fails.
    case fail
    /// The starts and exits of all programs are reported to the run's driver.
    case report
  }

  let program: ProgramLaunch
  var hosts: Hosts
  /// The order in which threads run.
  let order: RunQueue.Order
  /// Whether threads stop at the lock functions of the C library.
  var switchesAtLocks = false
  /// The seed chooses the sites at which threads are delayed.
  var delays: (seed: UInt64, plan: DelayPlan)?
  /// The wall clocks at the start, in seconds since 1970; nil for the usual date.
  var date: Int?
  /// Nil if unchanged files keep their times.
  var projectTimes: ProjectTimes?
  var limits = ResourceLimits()
  /// Whether printed lines are reported with the last calls of their thread.
  var recordsCalls = false
  /// The number of a thread's calls after which its process stops by notifications; 0 for never. The change takes time, and
  /// cannot be undone.
  var callsBeforeNotifications: Int32 = 256
  /// The nodes' simulated disks, and the folder that has their directories by their names; nil if a sync does nothing.
  var disks: (conditions: DiskConditions, folder: String)?
  /// The service of each node, and the folder for what they write; nil if all run ``program`` on the machine's files.
  var services: (all: [ServiceDefinition], folder: String)?
  /// Nil for services.
  var hostFiles: HostFiles?
  var bytecode: BytecodeStore?
  /// The host's directory that holds what the nodes write; nil if they have none.
  var dataDirectory: String?
  /// Whether faults and delays may start at system calls, which include log lines.
  var trapsCalls = false
  /// The file that holds saved crash states.
  var blobs: BlobFile?
  /// Whether the test is that of `eddy crash`.
  var crashesCommand: Bool = false
  /// Whether the node starts from a saved state.
  var isRestored: Bool = false
  var breakpoint: Breakpoint?
  var takesStacks: Bool = false
  var stdout = StandardOutput.messages
  var onExit = ExitPolicy.fail

  /// Whether output into the standard streams stops from the start.
  var stopsAtOutput: Bool { order != .fair || disks != nil || trapsCalls }

  /// Each node as a service with a root file system, and the folder for what they write; nil if they have the host's.
  var roots: (all: [ServiceDefinition], folder: String, access: HostAccess)? {
    if case .layers(let all, let access) = hostFiles, let dataDirectory {
      return (all, dataDirectory, access)
    }
    return services.map { ($0.all, $0.folder, HostAccess()) }
  }

  var hasRoots: Bool { roots != nil }
  var watchesHost: Bool { hostFiles != nil && !hasRoots }

  /// Nil for a service.
  func directories(of node: Int) -> NodeDirectories? {
    hostFiles == nil ? nil : dataDirectory.map { NodeDirectories(of: hosts.names[node], in: $0) }
  }

  /// What a node runs at each start.
  func program(of node: Int) throws(ProgramLaunch.CannotStart) -> ServiceProgram {
    if let services { return services.all[node].program }
    var own = ServiceProgram([program.otherPaths[node] ?? program.path] + (try program.arguments(node)))
    own.environment = program.environment + [program.ownVariable[node]].compactMap(\.self)
    if let layer = roots?.all[node].program {
      (own.user, own.workingDirectory) = (layer.user, layer.workingDirectory)
    }
    return own
  }
}
