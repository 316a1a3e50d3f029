import EddyServices
import EddyText

/// Gives the command of `--suite` a service in which nothing else happens, so that any other service may crash.
struct SuiteService {
  private enum Role {
    /// Its own command does nothing, and is replaced so that it cannot end.
    case idle
    /// Its own command prepares the container, and then waits.
    case prepared
    /// Its own command runs tests. As with `docker compose run`, the suite takes its place.
    case tests
    /// It keeps running, and the suite gets a copy.
    case application
  }

  /// Waits forever, also in an image without `sleep`. See Kernel+Control.swift.
  static let idleCommand: [String] = ["/dev/.eddy-bin/eddy-ctl", "--idle"]

  private let command: SuiteCommand
  private let cluster: Cluster
  private let number: Int
  private let written: Project.Service

  init(_ command: SuiteCommand, service: String, in cluster: Cluster) throws {
    let number: Int = try command.number(of: service, in: cluster)
    self.command = command
    self.cluster = cluster
    self.number = number
    written = cluster.active.filter { cluster.numbers[$0.name]?.contains(number) == true }[0]
  }

  private var role: Role {
    let service: ServiceDefinition = cluster.definitions[number]
    if cluster.definitions.setupJobs.contains(service.name) { return .application }
    let own = CommandGist(service.program.arguments)
    if own.isIdle { return .idle }
    if own.runsTests(like: CommandGist(command.arguments)) { return .tests }
    let isNeeded: Bool = cluster.definitions.flatMap(\.dependencies).contains { $0.service == service.name }
    if isNeeded || !written.ports.isEmpty { return .application }
    if own.endsIdle { return .prepared }
    if service.healthCheck != nil, written.value["healthcheck"] != nil { return .application }
    let profiles: [String] = (try? written.profiles) ?? []
    let isForTests: Bool = ([written.name] + profiles).contains { Self.namesTests($0) }
    return isForTests || written.scale?.scalar == "0" ? .tests : .application
  }

  /// True for `api-tests` and `test-runner`, but `api-test` may be the application under test.
  private static func namesTests(_ name: String) -> Bool {
    let words: [String] = name.lowercased().split(whereSeparator: { "-_.".contains($0) }).map { String($0) }
    let hints: [String] = ["test", "tester", "runner", "e2e", "integration", "acceptance", "smoke", "sut"]
    return words.contains("tests") || words.allSatisfy { hints.contains($0) }
  }

  func add(to composition: inout Composition) throws {
    let role: Role = self.role
    var client: Int = number
    switch role {
    case .prepared: break
    case .application: client = try addCopy(to: &composition)
    case .idle, .tests:
      for node in cluster.numbers[written.name] ?? 0..<0 {
        composition.services[node].program.arguments = Self.idleCommand
        // The check may be that of the application's image.
        if role == .tests || written.value["healthcheck"] == nil {
          composition.services[node].healthCheck = nil
        }
      }
    }
    if role == .tests {
      cluster.notes.add("the suite runs in place of the command of \(written.name)", as: .testArrangement)
    }
    let owner: Int? = try written.networkOwner.map { try command.number(of: $0, in: cluster) }
    composition.services[client].host.localhost = owner ?? number
    command.addAsSuite(to: &composition, in: client)
  }

  /// Returns the number of the copy. It shares the volumes and bind mounts, but not the writable layer.
  private func addCopy(to composition: inout Composition) throws -> Int {
    if written.sharesNetwork, let mode = written.value["network_mode"] {
      throw mode.unsupported("only a service that runs nothing but the suite can share a network")
    }
    let original: ServiceDefinition = composition.services[number]
    let name: String = composition.unusedName("\(written.name.prefix(50))-suite")
    var copy = ServiceDefinition(name: name, program: original.program)
    copy.program.arguments = Self.idleCommand
    copy.files = original.files
    copy.host.extraHosts = original.host.extraHosts
    copy.hasDefaultResolver = original.hasDefaultResolver
    copy.memoryLimit = original.memoryLimit
    let node: Int = composition.services.count
    composition.services.append(copy)
    composition.groups.append(ServiceGroup(name: name, nodes: [node]))
    composition.places[name] = cluster.places[original.name]
    cluster.notes.add(
      "the suite runs in \(name), a copy of \(original.name), so that \(original.name) can crash",
      as: .testArrangement)
    return node
  }
}

extension Composition {
  /// A name for a service that Eddy adds.
  func unusedName(_ wanted: String) -> String {
    var taken: [String] = groups.map(\.name)
    for service in services { taken += [service.name, service.host.name] + service.host.aliases }
    var name: String = wanted
    while taken.contains(name) { name += "2" }
    return name
  }
}
