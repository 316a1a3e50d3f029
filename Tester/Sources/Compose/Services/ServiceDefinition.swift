/// A host of a self-driven test, and the program that it runs.
package struct ServiceDefinition: Sendable, Equatable {
  /// The name of its node.
  package var name: String
  package var host: HostNames
  package var files = ServiceFiles()
  /// Absolute paths of the host, without links, that it must not see. They are hidden from the other services too.
  package var hiddenPaths: [String] = []
  package var program: ServiceProgram
  package var healthCheck: HealthCheck?
  /// What it waits for before a deployment starts it.
  package var dependencies: [Dependency] = []
  /// The names of the dependencies with `restart: true`.
  package var restartsWith: [String] = []
  package var restart = RestartPolicy.no
  /// Whether the file states the policy, as it often does for a one-shot job.
  package var hasExplicitRestart = false
  package var stop = StopPolicy()
  /// The limit that its cgroup shows, in bytes.
  package var memoryLimit: Int?
  package var restrictions: Restrictions = Restrictions()
  /// Nil if the project declares no upgrade of this service.
  package var previous: PreviousVersion?
  /// The names of the volumes whose loss the project promises to survive.
  package var disposableVolumes: [String] = []
  /// Its bind mounts of directories that no other service writes to. In a run with disks, they are on its disk.
  package var ownBindMounts: [ServiceFiles.Mount] = []
  /// Whether Docker might keep files that a new container loses here, so that a swarm must not choose to recreate it.
  package var hasUnknownVolumes = false
  /// Whether its lookups would wait for an upstream DNS server with the default timeouts.
  package var hasDefaultResolver: Bool = true
  /// The faults that never hit it.
  package var sparedFrom: FaultKinds = []
  /// Whether its exit code is the result of the test, so that no disk error excuses a failure.
  package var exitIsResult = false

  package init(name: String, program: ServiceProgram) {
    (self.name, self.program) = (name, program)
    host = HostNames(name: name)
  }

  /// The names of the volumes that it mounts.
  package var volumes: [String] {
    files.mounts.compactMap { if case .volume(let name) = $0.source { name } else { nil } }
  }

  /// What its container forbids.
  package struct Restrictions: Sendable, Equatable {
    package var hasReadOnlyRoot: Bool = false
    /// A bit for each capability, by its number.
    package var droppedCapabilities: UInt64 = 0
    /// The services with which it shares no network.
    package var unreachable: [String] = []
    /// An entry of `security_opt` with a profile that Eddy cannot apply.
    package var securityProfile: String?

    package init() {}
  }

  package struct Dependency: Sendable, Equatable {
    package enum Condition: Sendable { case started, healthy, completedSuccessfully }

    package var service: String
    package var condition: Condition
    /// If false, the dependent service also starts when the condition can no longer be met.
    package var isRequired: Bool

    package init(on service: String, _ condition: Condition, isRequired: Bool = true) {
      (self.service, self.condition, self.isRequired) = (service, condition, isRequired)
    }
  }

  package struct FaultKinds: OptionSet, Sendable {
    package let rawValue: Int

    package init(rawValue: Int) { self.rawValue = rawValue }

    /// Partitions, and messages that are lost or doubled.
    package static let network = Self(rawValue: 1)
    /// Kills, power losses, and stops, which can end in a kill.
    package static let kill = Self(rawValue: 2)
    package static let pause = Self(rawValue: 4)
    package static let stop = Self(rawValue: 8)
    /// What is spared from stops is spared from this too.
    package static let recreate = Self(rawValue: 16)
    package static let all: Self = [.network, .kill, .pause, .stop]
  }
}

extension [ServiceDefinition] {
  /// The names of the services whose exit another service waits for. They have ended before faults begin.
  package var setupJobs: Set<String> {
    Set(flatMap(\.dependencies).filter { $0.condition == .completedSuccessfully }.map(\.service))
  }

  /// The services that may write to a volume at the same time. Only a volume with one such writer is on a simulated disk.
  package func writers(ofVolume name: String) -> [(service: String, target: String)] {
    let all = compactMap { service in
      service.files.mounts.first { $0.source == .volume(name) && !$0.isReadOnly }.map {
        (service.name, $0.target)
      }
    }
    guard all.count > 1 else { return all }
    let jobs = setupJobs
    let lasting = all.filter { !jobs.contains($0.0) }
    guard lasting.count == 1 else { return lasting }
    // The owner's disk would not see what a job writes while the owner runs.
    let earlier = dependencies(of: lasting[0].0).setupJobs
    return all.filter { !earlier.contains($0.0) }
  }

  /// The names of the volumes that only this service writes to. That of an anonymous volume begins with `SERVICE@`.
  package func ownVolumes(of node: Int) -> [String] {
    self[node].volumes.filter { writers(ofVolume: $0).map(\.service) == [self[node].name] }
  }

  /// A service, and all services that must have started before it.
  func dependencies(of name: String) -> Self {
    var (found, names) = (Self(), [name])
    while let name = names.popLast() {
      guard !found.contains(where: { $0.name == name }), let service = first(where: { $0.name == name })
      else {
        continue
      }
      found.append(service)
      names += service.dependencies.map(\.service)
    }
    return found
  }
}

/// How a service is reached.
package struct HostNames: Sendable, Equatable {
  /// What `hostname` prints.
  package var name: String
  /// Other names beside this one and the service's. Several services may have the same.
  package var aliases: [String] = []
  /// The names of the form `NAME.NETWORK`, which the DNS server knows.
  package var qualifiedNames: [String] = []
  /// Its address of IPv4; nil to leave the choice to Eddy.
  package var address: UInt32?
  /// Further lines of the service's /etc/hosts, such as `192.0.2.1 legacy`.
  package var extraHosts: [String] = []
  /// Its TCP ports, by the ports at which it publishes them. Only a ``localhost`` leads there.
  package var publishedPorts: [UInt16: UInt16] = [:]
  /// Nil unless this is the host, or `--suite` runs here. Then `localhost` leads to the published ports of all services, and at
  /// other ports to the service with this number.
  package var localhost: Int?

  package init(name: String) { self.name = name }
}

/// A program in a service, as `docker compose exec` runs it.
package struct ServiceProgram: Sendable, Equatable {
  /// The first is a path among the service's files, or a name that is searched for in the `PATH` of ``environment``.
  package var arguments: [String]
  /// Entries `NAME=VALUE`, sorted by name.
  package var environment: [String] = []
  package var workingDirectory = "/"
  /// `NAME` or `NUMBER`, each with an optional `:GROUP`, by the service's own /etc/passwd; nil for root.
  package var user: String?
  /// The names or numbers of supplementary groups.
  package var groups: [String] = []
  /// Whether its standard input stays open. Otherwise it is at its end.
  package var keepsInputOpen = false

  package init(_ arguments: [String]) { self.arguments = arguments }
}

package struct HealthCheck: Sendable, Equatable {
  /// A program and its arguments. Exit code 0 means healthy.
  package var arguments: [String]
  package var interval = Duration.seconds(30)
  package var timeout = Duration.seconds(30)
  /// The number of failures in a row that make the service unhealthy.
  package var retries = 3
  /// The time after the start in which failures do not count, and the interval in it.
  package var startPeriod = Duration.zero
  package var startInterval = Duration.seconds(5)

  package init(_ arguments: [String]) { self.arguments = arguments }
}
