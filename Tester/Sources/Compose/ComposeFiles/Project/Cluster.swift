import EddyServices
import EddyText

/// The services of a project that run, with what ties them together: names, addresses and dependencies.
struct Cluster {
  /// The names of the Maelstrom services.
  static let reserved = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"]

  /// The address that `host-gateway` stands for. As on Docker's default bridge; no simulated host has it.
  private static let hostGateway = "172.17.0.1"

  let project: Project
  let onDemand: [String]
  /// Those that a profile or `scale: 0` does not leave out.
  private(set) var active: [Project.Service] = []
  var definitions: [ServiceDefinition] = []
  /// The numbers of the definitions of each active service: several if it has replicas.
  private(set) var numbers: [String: Range<Int>] = [:]
  /// Where each definition comes from, by its name.
  private(set) var places: [String: SourcePlace] = [:]
  /// The services whose definitions are incomplete because of a problem, such as a missing image.
  private(set) var incomplete: Set<String> = []

  var notes: Notes { project.variables.notes }

  var groups: [ServiceGroup] {
    project.services.map { (service: Project.Service) -> ServiceGroup in
      let nodes: Range<Int> = numbers[service.name] ?? 0..<0
      return ServiceGroup(name: service.name, nodes: Array(nodes), profiles: (try? service.profiles) ?? [])
    }
  }

  var onDemandNumbers: [Int] { groups.filter { onDemand.contains($0.name) }.flatMap { $0.nodes } }

  /// Records the problems that it finds, and continues.
  ///
  /// - Parameters:
  ///   - targets: The services that run whatever their profiles are.
  ///   - onDemand: The services of inactive profiles that a test may start.
  init(
    _ project: Project, targets: [String], onDemand: [String], machineEnvironment: [String],
    findImage: (ImageRequest) throws -> Image
  ) throws {
    self.project = project
    self.onDemand = onDemand
    var mounts = MountReader(project)
    for service in try project.enabledServices(targets: targets, onDemand: onDemand) {
      try add(service, machineEnvironment: machineEnvironment, mounts: &mounts, findImage: findImage)
    }
    guard !active.isEmpty || !project.needsServices else {
      let omitted: String = project.omitted.isEmpty ? "" : "is left out, "
      throw project.start.problem(
        "no services to start: every service \(omitted)has scale 0 or needs a --profile")
    }
    for service in project.services where onDemand.contains(service.name) {
      try add(service, machineEnvironment: machineEnvironment, mounts: &mounts, findImage: findImage)
    }
    if !mounts.missing.isEmpty {
      notes.add("missing bind mount sources were replaced with new volumes: \(mounts.missing.listed)")
    }
    try link()
    try checkVolumesOfUpgrades()
    try readDisposableVolumes()
    for (number, service) in definitions.enumerated() {
      definitions[number].host.aliases = service.host.aliases.uniqued().filter {
        $0 != service.name && $0 != service.host.name
      }
    }
    try separateNetworks()
  }

  private mutating func add(
    _ service: Project.Service, machineEnvironment: [String], mounts: inout MountReader,
    findImage: (ImageRequest) throws -> Image
  ) throws {
    let (problems, place) = (notes.problems, service.value.keyPlace)
    problems.currentService = service.name
    defer { problems.currentService = nil }
    let countBefore = problems.count
    defer { if problems.count > countBefore { incomplete.insert(service.name) } }
    let nodes = try problems.attempt { try self.nodes(of: service) } ?? [service.name]
    guard !nodes.isEmpty else { return }
    let runsSuite: Bool = service.name == project.suiteService
    var keys: Value = project.usesPorts ? service.value.removing("ports") : service.value
    // ``SuiteService`` reads this key.
    if runsSuite, service.sharesNetwork { keys = keys.removing("network_mode") }
    try ServiceKeys.check(keys, notes: notes)
    let image = try problems.attempt { try project.image(of: service, by: findImage) } ?? nil
    let isComplete = problems.count == countBefore && !runsSuite
    active.append(service)
    numbers[service.name] = definitions.count..<definitions.count + nodes.count
    for (index, node) in nodes.enumerated() {
      try project.variables.budget.spend(service.value.bytes, at: place)
      let host =
        try problems.attempt { try self.host(of: service, node: node, replica: index + 1) }
        ?? HostNames(name: node)
      let program = try service.program(
        image: image, isComplete: isComplete, inherited: image?.environment ?? machineEnvironment,
        hostName: host.name)
      var definition = ServiceDefinition(name: node, program: program)
      definition.hasDefaultResolver = hasDefaultResolver(service)
      definition.host = host
      if project.usesPorts { definition.host.publishedPorts = service.publishedPorts(ofReplica: index) }
      try problems.attempt { definition.files = try mounts.files(of: service, node: node, image: image) }
      try problems.attempt { definition.healthCheck = try service.healthCheck(image: image) }
      try problems.attempt { definition.restart = try service.restartPolicy() }
      definition.hasExplicitRestart = service.hasExplicitRestart
      definition.hasUnknownVolumes = service.hasUnknownVolumes
      try problems.attempt { definition.memoryLimit = try service.memoryLimit() }
      try problems.attempt { definition.restrictions = try service.restrictions() }
      try problems.attempt { definition.stop = try service.stopPolicy(image: image) }
      try problems.attempt { definition.sparedFrom = try service.sparedFrom() }
      let current = definition
      try problems.attempt {
        definition.previous = try project.previousVersion(
          of: service, current: current, currentImage: image, machineEnvironment: machineEnvironment,
          mounts: &mounts, findImage: findImage)
      }
      definitions.append(definition)
      places[node] = SourcePlace(file: place.file, line: place.line)
    }
  }

  /// The names of a service's nodes.
  private func nodes(of service: Project.Service) throws -> [String] {
    let (name, place) = (service.name, service.value.keyPlace)
    guard name.isPlainName, name.utf8.count <= 60 else {
      throw place.problem(
        """
        invalid service name \(name.quoted). Use up to 60 letters, digits, underscores, periods and hyphens, \
        starting with a letter or a digit
        """
      )
    }
    let isClient = name.utf8.count > 1 && name.hasPrefix("c") && name.utf8.dropFirst().allSatisfy(\.isDigit)
    guard !isClient, !Self.reserved.contains(name) else {
      throw place.problem(
        """
        the name \(name) is reserved for \(isClient ? "Eddy's clients" : "a Maelstrom service"). Rename the \
        service. To keep it reachable under the old name, add 'hostname: \(name)'
        """
      )
    }
    let written = service.scale
    let count = try written?.count() ?? 1
    if let other = service.value["deploy"]?["replicas"], try other.count() != count {
      throw other.problem("deploy.replicas and scale have different values")
    }
    guard definitions.count + count <= Budget.services else {
      throw (written?.place ?? place).problem("too many services (the limit is \(Budget.services))").fatal
    }
    guard count > 1 else { return count == 0 && name != project.suiteService ? [] : [name] }
    if let fixed = service.given("container_name") {
      throw fixed.problem("container_name cannot be used with more than one replica")
    }
    let nodes = (1...count).map { "\(name)-\($0)" }
    if let other = project.services.first(where: { nodes.contains($0.name) }) {
      throw other.value.keyPlace.problem("the service name \(other.name) conflicts with a replica of \(name)")
    }
    return nodes
  }

  private func host(of service: Project.Service, node: String, replica: Int) throws -> HostNames {
    var host = HostNames(name: try service.given("hostname")?.hostName() ?? node)
    if host.name.utf8.count > 64, let written = service.value["hostname"] {
      throw written.mismatch("at most 64 characters long")
    }
    var aliases = [
      service.name,
      try service.given("container_name")?.hostName() ?? "\(project.name)-\(service.name)-\(replica)",
    ]
    host.qualifiedNames = try qualify(aliases + [host.name], inNetworksOf: service)
    if let domain = try service.given("domainname")?.hostName() { aliases.append("\(host.name).\(domain)") }
    for network in try service.value["networks"]?.pairs() ?? [] {
      let ignored = ["ipv6_address", "link_local_ips", "mac_address", "interface_name", "driver_opts"]
      try network.allow(["aliases", "ipv4_address", "priority", "gw_priority"] + ignored)
      for entry in ignored.compactMap({ network[$0] }) { notes.ignore(entry.key, at: entry.keyPlace) }
      aliases += try network["aliases"]?.items().map { try $0.hostName() } ?? []
      guard let written = network["ipv4_address"], written.scalar != "" else { continue }
      let address = try written.address()
      guard host.address ?? address == address else {
        throw written.problem("a second ipv4_address is not supported: each service has one address")
      }
      if let other = definitions.first(where: { $0.host.address == address }) {
        throw written.problem("the address \(try written.text()) is already used by service \(other.name)")
      }
      host.address = address
    }
    host.aliases = aliases
    host.extraHosts = try (service.value["extra_hosts"]?.hostEntries() ?? []).map { entry in
      let (name, address) = try entry.hostMapping()
      return "\(address == "host-gateway" ? Self.hostGateway : address) \(name)"
    }.uniqued()
    return host
  }

  /// Docker forwards no query out of an internal network. Eddy ignores the keys that can shorten or avoid the wait.
  private func hasDefaultResolver(_ service: Project.Service) -> Bool {
    guard service.given("dns") == nil, service.given("dns_opt") == nil else { return false }
    let keys: [String] = (try? service.value["networks"]?.pairs())?.map(\.key) ?? []
    return (keys.isEmpty ? ["default"] : keys).contains { (key: String) -> Bool in
      let declared: Value? = try? project.declaration(of: key, in: "networks", usedAt: project.start)
      return (try? declared?["internal"]?.flag()) != true
    }
  }

  /// Each name and network alias, followed by the name of the network.
  private func qualify(_ names: [String], inNetworksOf service: Project.Service) throws -> [String] {
    let networks: [Value] = try service.value["networks"]?.pairs() ?? []
    let keys: [String] = networks.isEmpty ? ["default"] : networks.map(\.key)
    var qualified: [String] = []
    for key in keys {
      let network: Value? = networks.first(where: { $0.key == key })
      let entries: [Value] = try network?["aliases"]?.items() ?? []
      let aliases: [String] = try entries.map { try $0.hostName() }
      let suffix = networkName(key)
      for name in names + aliases where suffix.isPlainName { qualified.append("\(name).\(suffix)") }
    }
    return qualified.uniqued().sorted()
  }

  /// Docker's name for a network of the project.
  private func networkName(_ key: String) -> String {
    let declared: Value? = try? project.declaration(of: key, in: "networks", usedAt: project.start)
    let external: Value? = declared?["external"]
    let written: Value? = declared?["name"] ?? external?["name"]
    if let name = written?.scalar, !name.isEmpty { return name }
    let isExternal: Bool = (try? external?.flag()) ?? false
    return isExternal ? key : "\(project.name)_\(key)"
  }

  /// Records the services that have no network in common.
  private mutating func separateNetworks() throws {
    let networks: [Set<String>] = try active.map { service in
      notes.problems.currentService = service.name
      defer { notes.problems.currentService = nil }
      let entries = (try? service.value["networks"]?.pairs()) ?? []
      for entry in entries where entry.key != "default" {
        try notes.problems.attempt {
          try project.declaration(of: entry.key, in: "networks", usedAt: entry.keyPlace)
        }
      }
      return Set(entries.isEmpty ? ["default"] : entries.map(\.key))
    }
    let nodes: [Range<Int>] = active.map { numbers[$0.name] ?? 0..<0 }
    for own in active.indices {
      let others: [String] = active.indices.filter { networks[$0].isDisjoint(with: networks[own]) }
        .flatMap { nodes[$0] }.map { definitions[$0].name }
      for node in nodes[own] { definitions[node].restrictions.unreachable = others }
    }
  }
}
