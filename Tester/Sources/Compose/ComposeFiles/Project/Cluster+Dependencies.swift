import EddyServices
import EddyText

// The keys that refer to other services: `depends_on`, `links` and `volumes_from`.

extension Cluster {
  private struct Wait {
    /// Its key is the other service.
    var entry: Value
    var condition = ServiceDefinition.Dependency.Condition.started
    var isRequired = true
    var restarts = false
  }

  private static let conditions: KeyValuePairs<String, ServiceDefinition.Dependency.Condition> = [
    "service_started": .started, "service_healthy": .healthy,
    "service_completed_successfully": .completedSuccessfully,
  ]

  mutating func link() throws {
    var graph: [String: [Value]] = [:]
    for service in active {
      var waits: [String: Wait] = [:]
      var order: [String] = []
      let problems = notes.problems
      problems.currentService = service.name
      defer { problems.currentService = nil }
      let lenders =
        try problems.attempt { try volumeSources(of: service).map { Wait(entry: $0.entry) } } ?? []
      let linked = try problems.attempt { try links(of: service) } ?? []
      let entries = try problems.attempt { try service.value["depends_on"]?.pairs() ?? [] } ?? []
      let dependencies = try entries.compactMap { entry in
        try problems.attempt { try wait(for: entry, of: service) } ?? nil
      }
      for wait in lenders + linked + dependencies {
        if waits.updateValue(wait, forKey: wait.entry.key) == nil { order.append(wait.entry.key) }
      }
      for wait in order.compactMap({ waits[$0] }) {
        if project.isOmitted(wait.entry.key), wait.isRequired {
          notes.warn(
            "\(service.name) depends on \(wait.entry.key), which is left out, so it starts without it.")
        }
        // An optional dependency stays disabled.
        if onDemand.contains(wait.entry.key), !wait.isRequired { continue }
        graph[service.name, default: []].append(wait.entry)
        for other in numbers[wait.entry.key] ?? 0..<0 {
          let dependency = ServiceDefinition.Dependency(
            on: definitions[other].name, wait.condition, isRequired: wait.isRequired)
          for own in numbers[service.name] ?? 0..<0 {
            definitions[own].dependencies.append(dependency)
            if wait.restarts { definitions[own].restartsWith.append(dependency.service) }
          }
        }
      }
    }
    var done: Set<String> = []
    var order: [String] = []
    func visit(_ path: [String]) throws {
      guard let name = path.last, !done.contains(name) else { return }
      for entry in graph[name] ?? [] {
        if let first = path.firstIndex(of: entry.key) {
          let circle = (path[first...] + [entry.key]).joined(separator: " → ")
          throw entry.keyPlace.problem("dependency cycle between services: \(circle)")
        }
        try visit(path + [entry.key])
      }
      done.insert(name)
      order.append(name)
    }
    for service in active { try visit([service.name]) }
    for service in order.compactMap({ name in active.first { $0.name == name } }) {
      addBorrowedVolumes(to: service)
    }
  }

  /// The entries of `volumes_from`. The key of each entry is the other service.
  private func volumeSources(of service: Project.Service) throws -> [(entry: Value, isReadOnly: Bool)] {
    try (service.value["volumes_from"]?.items() ?? []).map { entry in
      let (name, mode) = try entry.text().cut(at: ":")
      guard name != "container" else {
        throw entry.problem("volumes_from must name a service, not a container")
      }
      if project.isOmitted(name) {
        throw entry.problem("\(service.name) needs the volumes of \(name), which is left out")
      }
      _ = try target(of: entry.named(name))
      return (entry.named(name), mode == "ro")
    }
  }

  /// Gives a service the volumes and bind mounts of its `volumes_from`. Its own mounts win, except for anonymous volumes.
  private mutating func addBorrowedVolumes(to service: Project.Service) {
    for (entry, isReadOnly) in (try? volumeSources(of: service)) ?? [] {
      guard let other = numbers[entry.key]?.first else { continue }
      for own in numbers[service.name] ?? 0..<0 {
        let borrower: ServiceDefinition = definitions[own]
        let lender: ServiceDefinition = definitions[other]
        definitions[own].files.mounts = Self.mounts(of: borrower, with: lender, isReadOnly: isReadOnly)
        definitions[own].previous?.mounts = Self.mounts(
          of: borrower.beforeUpgrade, with: lender.beforeUpgrade, isReadOnly: isReadOnly)
      }
    }
  }

  private static func mounts(of borrower: ServiceDefinition, with lender: ServiceDefinition, isReadOnly: Bool)
    -> [ServiceFiles.Mount]
  {
    var mounts: [ServiceFiles.Mount] = borrower.files.mounts
    for var mount in lender.files.mounts where mount.source != .memory {
      mounts.removeAll {
        guard $0.target == mount.target, case .volume(let name) = $0.source else { return false }
        return name.hasPrefix(borrower.name + "@")
      }
      mount.isReadOnly = mount.isReadOnly || isReadOnly
      if !mounts.contains(where: { $0.target == mount.target }) { mounts.append(mount) }
    }
    return mounts.sorted { $0.target < $1.target }
  }

  /// The definitions of the service that an entry's key names. None if it does not run and need not.
  private func target(of entry: Value, isRequired: Bool = true) throws -> Range<Int> {
    if let found = numbers[entry.key] { return found }
    guard isRequired, !project.isOmitted(entry.key) else { return 0..<0 }
    guard let service = project.services.first(where: { $0.name == entry.key }) else {
      let advice = Spelling.advice(for: entry.key, among: project.services.map(\.name))
      throw entry.keyPlace.problem("unknown service \(entry.key.quoted)\(advice)")
    }
    if service.scale?.scalar == "0" { return 0..<0 }
    throw entry.keyPlace.problem(
      "the required service \(entry.key) is disabled. Enable one of its profiles with --profile")
  }

  private mutating func links(of service: Project.Service) throws -> [Wait] {
    var waits: [Wait] = []
    for link in try service.value["links"]?.items() ?? [] {
      let (name, alias) = try link.text().cut(at: ":")
      waits.append(Wait(entry: link.named(name), restarts: true))
      for other in try target(of: link.named(name)) {
        guard let alias = try alias.map({ try link.with(.text($0)).hostName() }) else { continue }
        try project.variables.budget.spend(Budget.valueBytes, at: link.place)
        definitions[other].host.aliases.append(alias)
      }
    }
    return waits
  }

  /// Reads an entry of `depends_on`. Returns nil for an optional dependency that can never be met.
  private func wait(for entry: Value, of service: Project.Service) throws -> Wait? {
    try entry.allow(["condition", "required", "restart"])
    var wait = Wait(entry: entry, isRequired: try entry["required"]?.flag() ?? true)
    wait.restarts = try entry["restart"]?.flag() ?? false
    let others = try target(of: entry, isRequired: wait.isRequired)
    guard let written = entry["condition"] else { return wait }
    guard let condition = Self.conditions.first(where: { $0.key == written.scalar })?.value else {
      throw written.mismatch("one of \(Self.conditions.map(\.key).listed)")
    }
    wait.condition = condition
    guard condition == .healthy, !incomplete.contains(entry.key),
      others.contains(where: { definitions[$0].healthCheck == nil })
    else { return wait }
    let sentence =
      "\(service.name) waits for \(entry.key) to be healthy, but \(entry.key) has no health check"
    guard !wait.isRequired else {
      throw written.problem("\(sentence). Add a healthcheck, or use the condition service_started")
    }
    notes.warn("\(written.place): \(sentence). The dependency is optional, so Eddy ignores it.")
    return nil
  }
}
