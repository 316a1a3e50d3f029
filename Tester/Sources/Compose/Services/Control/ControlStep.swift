/// A part of a ``Deployment``. It acts on its services at once, and is complete before the next step begins.
package struct ControlStep: Equatable {
  package enum Action: Equatable {
    case stop, kill, pause, unpause
    case signal(Int32)
    /// Starts each service as soon as its dependencies among these services meet their conditions.
    case start(after: [Int])
    /// Stops a service, which then starts in a new container. Nil keeps its version.
    case replace(isUpgrade: Bool?)
    /// Discards the container of a stopped service.
    case remove
    case removeVolumes(includesNamed: Bool)
    case awaitCondition(ServiceDefinition.Dependency.Condition, isRequired: Bool)
    case awaitStart, awaitStop

    package var stopsService: Bool {
      switch self {
      case .stop, .kill, .replace: true
      default: false
      }
    }
  }

  package let action: Action
  package let nodes: [Int]

  package init(_ action: Action, _ nodes: [Int]) {
    self.action = action
    self.nodes = nodes
  }
}

extension Composition {
  /// The services that a command names. Without names, all except the caller and those of inactive profiles.
  package func targets(of command: ControlCommand, caller: Int) throws(ControlCommand.Problem) -> [Int] {
    var names: [String] = command.operands
    var found: Set<Int> = []
    if names.isEmpty {
      found = Set(services.indices).subtracting(onDemand)
      names = groups.filter(command.enables).map(\.name)
    }
    for name in names {
      if let group = groups.first(where: { $0.name == name }) {
        if let problem = group.problem { throw ControlCommand.Problem("\(name) is unavailable: \(problem)") }
        found.formUnion(group.nodes)
      } else if let node = services.firstIndex(where: { $0.name == name }) {
        found.insert(node)
      } else {
        let all: String = services.map(\.name).joined(separator: ", ")
        throw ControlCommand.Problem("no such service: \(name). The services are \(all)")
      }
    }
    if command.operands.isEmpty { found.remove(caller) }
    if command.verb == .restart, !command.has(.noDependencies) {
      while let next = followers(of: found.sorted()).first(where: { $0 != caller }) { found.insert(next) }
    }
    if command.verb == .down {
      found.formUnion(
        services.indices.filter { $0 != caller && !found.isDisjoint(with: withDependencies([$0])) })
    }
    if found.isEmpty { throw ControlCommand.Problem("there is no service to act on") }
    return found.sorted()
  }

  /// Whether a command starts one of ``inactiveGroups`` by its profile, or names it or one of its replicas.
  package func needsInactiveService(_ command: ControlCommand) -> Bool {
    if command.operands.isEmpty {
      return [.up, .start].contains(command.verb) && inactiveGroups.contains(where: command.enables)
    }
    // The names in a fault are joined by punctuation.
    let words: [Substring] = command.operands.flatMap { $0.split(whereSeparator: { " ,|>".contains($0) }) }
    return inactiveGroups.contains { group in
      words.contains {
        $0 == group.name || $0.hasPrefix(group.name + "-") && Int($0.dropFirst(group.name.count)) != nil
      }
    }
  }

  /// What a command of Docker Compose does to its targets. Services start after their dependencies, and stop before them.
  ///
  /// - Parameter restartable: The services that may be restarted because a dependency gets a new container.
  package func steps(of command: ControlCommand, on targets: [Int], restartable: [Int]) -> [ControlStep] {
    switch command.verb {
    case .stop: return stopping(targets, by: .stop)
    case .down, .rm:
      // A new container never gets the anonymous volumes of a removed one, with or without -v.
      let volumes = ControlStep(
        .removeVolumes(includesNamed: command.verb == .down && command.has(.volumes)), targets)
      return stopping(targets, by: .replace(isUpgrade: nil)) + [ControlStep(.remove, targets), volumes]
    case .kill: return [ControlStep(command.signal == 9 ? .kill : .signal(command.signal), targets)]
    case .pause: return [ControlStep(.pause, targets)]
    case .unpause: return [ControlStep(.unpause, targets)]
    case .restart: return levels(of: targets).flatMap { restarting($0, among: targets) }
    case .start, .up: return starting(targets, command, restartable: restartable)
    case .ps, .fault, .heal, .upgrade, .rollback, .help: return []
    }
  }

  /// Gives services new containers. Their followers stop before them, and start after them.
  ///
  /// - Parameter isUpgrade: Nil keeps the version.
  package func replacing(_ nodes: [Int], isUpgrade: Bool?, restartable: [Int]) -> [ControlStep] {
    let others: [Int] = followers(of: nodes).filter(restartable.contains)
    let start = ControlStep(.start(after: Array(services.indices)), nodes + others)
    return stopping(others, by: .stop) + stopping(nodes, by: .replace(isUpgrade: isUpgrade)) + [start]
  }

  /// Waits until the setup jobs among these services have succeeded, and the others are healthy.
  package func awaitingReadiness(of nodes: [Int]) -> [ControlStep] {
    let names: Set<String> = services.setupJobs
    let jobs: [Int] = nodes.filter { names.contains(services[$0].name) }
    return [
      ControlStep(.awaitCondition(.completedSuccessfully, isRequired: true), jobs),
      ControlStep(.awaitCondition(.healthy, isRequired: true), nodes.filter { !jobs.contains($0) }),
    ]
  }

  /// The other services that depend on one of these with `restart: true`.
  package func followers(of nodes: [Int]) -> [Int] {
    let names = Set<String>(nodes.map { services[$0].name })
    return services.indices.filter {
      !nodes.contains($0) && !names.isDisjoint(with: services[$0].restartsWith)
    }
  }

  /// These services, and all that they depend on, directly or not.
  package func withDependencies(_ nodes: [Int]) -> [Int] {
    var found: Set<Int> = []
    var open: [Int] = nodes
    let numbers: [String: Int] = Dictionary(
      zip(services.map(\.name), services.indices), uniquingKeysWith: min)
    while let node = open.popLast() {
      if found.insert(node).inserted {
        open += services[node].dependencies.compactMap { numbers[$0.service] }
      }
    }
    return found.sorted()
  }

  private func stopping(_ nodes: [Int], by action: ControlStep.Action) -> [ControlStep] {
    levels(of: nodes).reversed().map { ControlStep(action, $0) }
  }

  private func starting(_ targets: [Int], _ command: ControlCommand, restartable: [Int]) -> [ControlStep] {
    let isAlone: Bool = command.has(.noDependencies)
    var nodes: [Int] = isAlone ? targets : withDependencies(targets)
    var all: [ControlStep] = []
    if command.has(.forceRecreate) || command.has(.renewAnonymousVolumes) {
      all = replacing(targets, isUpgrade: nil, restartable: isAlone ? [] : restartable)
      nodes = Set(nodes + all.removeLast().nodes).sorted()
    }
    if command.has(.renewAnonymousVolumes) {
      all.append(ControlStep(.removeVolumes(includesNamed: false), targets))
    }
    all.append(ControlStep(.start(after: isAlone ? targets : Array(services.indices)), nodes))
    return command.has(.wait) ? all + awaitingReadiness(of: nodes) : all
  }

  /// A restart waits only for the dependencies that it follows.
  private func restarting(_ level: [Int], among targets: [Int]) -> [ControlStep] {
    var all: [ControlStep] = []
    for service in level.map({ services[$0] }) {
      for dependency in service.dependencies where service.restartsWith.contains(dependency.service) {
        guard let other = targets.first(where: { services[$0].name == dependency.service }) else { continue }
        all.append(
          ControlStep(.awaitCondition(dependency.condition, isRequired: dependency.isRequired), [other]))
      }
    }
    return all + [ControlStep(.stop, level), ControlStep(.start(after: []), level)]
  }

  /// Splits services into groups, each of which depends only on earlier groups.
  private func levels(of nodes: [Int]) -> [[Int]] {
    var found: [[Int]] = []
    var rest = Set(nodes)
    while !rest.isEmpty {
      let ready: [Int] = rest.sorted().filter { rest.intersection(withDependencies([$0])).count == 1 }
      precondition(!ready.isEmpty, "the reader rejects dependency cycles")
      found.append(ready)
      rest.subtract(ready)
    }
    return found
  }
}
