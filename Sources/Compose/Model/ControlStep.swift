/// A part of a call of `eddy-ctl`. It acts on its services at once, and is complete before the next step begins.
package struct ControlStep: Equatable {
  package enum Action: Equatable {
    case stop, kill, pause, unpause, start
    case signal(Int32)
    /// Stops a service, and discards its container and these of its volumes.
    case remove(Volumes)
    /// Stops a service, which then starts in a new container of its new or previous version.
    case changeVersion(isUpgrade: Bool)
    case awaitHealth(isRequired: Bool)
    case awaitStart, awaitStop, awaitCompletion
  }

  package enum Volumes { case kept, anonymous, all }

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
      var open: [Int] = found.sorted()
      while let node = open.popLast() {
        let name: String = services[node].name
        for other in services.indices where other != caller && services[other].restartsWith.contains(name) {
          if found.insert(other).inserted { open.append(other) }
        }
      }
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
  package func steps(of command: ControlCommand, on targets: [Int]) -> [ControlStep] {
    func stopping(_ action: ControlStep.Action) -> [ControlStep] {
      levels(of: targets).reversed().map { ControlStep(action, $0) }
    }
    switch command.verb {
    case .stop: return stopping(.stop)
    case .down: return stopping(.remove(command.has(.volumes) ? .all : .anonymous))
    // A new container never gets the anonymous volumes of a removed one, with or without -v.
    case .rm: return stopping(.remove(.anonymous))
    case .kill: return [ControlStep(command.signal == 9 ? .kill : .signal(command.signal), targets)]
    case .pause: return [ControlStep(.pause, targets)]
    case .unpause: return [ControlStep(.unpause, targets)]
    case .restart:
      var all: [ControlStep] = []
      for level in levels(of: targets) {
        for node in level {
          let followed: [Int] = targets.filter { services[node].restartsWith.contains(services[$0].name) }
          all += waits(of: node, among: followed)
        }
        all += [ControlStep(.stop, level), ControlStep(.start, level)]
      }
      return all
    case .start, .up:
      let renews = command.has(.renewAnonymousVolumes)
      let removal: [ControlStep] = stopping(.remove(renews ? .anonymous : .kept))
      let start: [ControlStep] = starting(targets, command)
      return renews || command.has(.forceRecreate) ? removal + start : start
    case .ps, .fault, .heal, .upgrade, .rollback, .help: return []
    }
  }

  /// These services, and all that they depend on, directly or not.
  package func withDependencies(_ nodes: [Int]) -> [Int] {
    var found: Set<Int> = []
    var open: [Int] = nodes
    while let node = open.popLast() {
      if found.insert(node).inserted { open += services[node].dependencies.compactMap { number(of: $0) } }
    }
    return found.sorted()
  }

  private func starting(_ targets: [Int], _ command: ControlCommand) -> [ControlStep] {
    let nodes: [Int] = command.has(.noDependencies) ? targets : withDependencies(targets)
    var all: [ControlStep] = []
    for level in levels(of: nodes) {
      for node in level { all += waits(of: node, among: nodes) }
      all.append(ControlStep(.start, level))
    }
    if command.has(.wait) { all.append(ControlStep(.awaitHealth(isRequired: true), nodes)) }
    return all
  }

  /// The steps that wait for the conditions of a service's dependencies.
  private func waits(of node: Int, among nodes: [Int]) -> [ControlStep] {
    var all: [ControlStep] = []
    for dependency in services[node].dependencies where dependency.condition != .started {
      guard let other = number(of: dependency), nodes.contains(other) else { continue }
      let health = ControlStep.Action.awaitHealth(isRequired: dependency.isRequired)
      all.append(ControlStep(dependency.condition == .healthy ? health : .awaitCompletion, [other]))
    }
    return all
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

  private func number(of dependency: ServiceDefinition.Dependency) -> Int? {
    services.firstIndex { $0.name == dependency.service }
  }
}
