import EddyProcess
import EddyText

/// The files of a project as one: substituted, merged, with `include` and `extends` resolved.
struct Project {
  /// A service as it is written.
  struct Service {
    var value: Value
    /// The project's variables, also for a service of an included file.
    var variables: Variables
    var name: String { value.key }
    /// The entry with its number of replicas.
    var scale: Value? { value["scale"] ?? value["deploy"]?["replicas"] }
    var profiles: [String] { get throws { try value["profiles"]?.items().map { try $0.text() } ?? [] } }
  }

  private static let sections = ["volumes", "networks", "configs", "secrets"]

  private(set) var name = ""
  /// The paths of the files, without included files.
  let files: [String]
  /// The beginning of the first file.
  let start: Place
  /// Those of the first file.
  private(set) var variables: Variables
  private(set) var services: [Service] = []
  private(set) var knownFailures: [String] = []
  /// The list `may_lose` of `x-eddy`.
  private(set) var losses: Value?
  /// The values of `--profile`. As in Docker Compose, they replace `COMPOSE_PROFILES`.
  private let profiles: [String]
  /// The service of `--suite`. As with `docker compose run`, it needs no command, active profile or replica.
  var suiteService: String?
  /// Whether the command of `--suite` or `--run` runs on the host.
  var hasHostCommand: Bool = false
  var needsServices: Bool = true
  /// The values of `--without-service`. Those services are not among ``services``.
  private(set) var omitted: [String] = []
  /// The entries of the ``sections``, by section and name.
  private var declarations: [String: [String: Value]] = [:]
  /// The files that `extends` names, by their paths. The variables of one file that includes differ from another's.
  private var extended: [String: Value] = [:]

  /// Whether the test reaches the published ports.
  var usesPorts: Bool { suiteService != nil || hasHostCommand }

  /// A project without a file.
  init(emptyIn directory: String, variables: Variables) {
    (files, profiles, self.variables) = ([], [], variables)
    start = Place(file: directory, folder: directory)
    name = "run"
  }

  init(_ files: ProjectFiles, profiles: [String], omitting omitted: [String]) throws {
    self.profiles = profiles
    self.omitted = omitted
    let folder = files.directory
    (self.files, variables) = (files.paths, files.variables)
    start = Place(file: files.paths[0], folder: folder)
    let documents = try files.paths.flatMap { try self.documents(of: $0, in: folder, namedAt: nil) }
    let written = try documents.compactMap { $0["name"] }.last.map(variables.substitute)?.text()
    let names = [
      variables.values["COMPOSE_PROJECT_NAME"], written, (Paths.real(folder) ?? "").pathNames.last,
    ]
    name = names.lazy.compactMap { $0.map(Self.projectName) }.first { !$0.isEmpty } ?? "compose"
    variables.values["COMPOSE_PROJECT_NAME"] = name
    let root = try load(documents, variables: variables, within: files.paths.compactMap(Paths.real))
    services = try (root["services"]?.entries() ?? []).map {
      Service(value: $0, variables: variables)
    }
    if services.isEmpty { try variables.notes.problems.throwAll() }
    guard !services.isEmpty else { throw start.problem("the file defines no services") }
    for section in Self.sections {
      for entry in try root[section]?.entries() ?? [] {
        declarations[section, default: [:]][entry.key] = entry
      }
    }
    if let settings = try Self.settings(in: root, variables.notes) {
      knownFailures = try Self.readKnownFailures(in: settings, variables.notes)
      losses = settings["may_lose"]
    }
    let declared: [String] = services.flatMap { (try? $0.profiles) ?? [] }
    for profile in profiles where profile != "*" && !declared.contains(profile) {
      throw start.problem(
        "no service has the profile \(profile.quoted)\(Spelling.advice(for: profile, among: declared))")
    }
    services = try remainingServices(in: root)
  }

  /// The top-level `x-eddy`. Any `x-` key may hold a YAML anchor, so only what looks like a setting is checked.
  private static func settings(in root: Value, _ notes: Notes) throws -> Value? {
    guard let settings = root["x-eddy"], settings.isMap else { return nil }
    let keys: [String] = try settings.entries().map { $0.key.lowercased() }
    guard keys.contains(where: { $0.contains("known") || $0.hasPrefix("may") || $0.hasSuffix("_lose") })
    else { return nil }
    try notes.problems.attempt { try settings.allow(["known_failures", "may_lose", "image"]) }
    return settings
  }

  private static func readKnownFailures(in settings: Value, _ notes: Notes) throws -> [String] {
    let names: [String]? = try notes.problems.attempt { () throws -> [String] in
      let entries: [Value] = try settings["known_failures"]?.items() ?? []
      return try entries.map { try failureName(in: $0) }
    }
    return names ?? []
  }

  private static func failureName(in entry: Value) throws -> String {
    // YAML reads an unquoted `NAME: TEXT` as a map.
    if entry.isMap, let pair = try entry.entries().first {
      guard try entry.entries().count == 1, let text = pair.scalar,
        !["assertion", "command", "service"].contains(pair.key)
      else { throw entry.mismatch("a string like 'service db' or 'service db: TEXT'") }
      return try failureName(in: entry.with(.text("\(pair.key): \(text)")))
    }
    let name = try entry.text()
    if name.isEmpty { throw entry.mismatch("the name of a failure") }
    let quoteCount: Int = name.count(where: { $0 == "\"" })
    if name.hasPrefix("assertion "), quoteCount < 2 {
      throw entry.mismatch("like 'assertion \"NAME\"' (with the single quotes if it contains \" #\")")
    }
    return name
  }

  /// The services that no profile disables.
  ///
  /// - Parameters:
  ///   - targets: The services that run whatever their profiles are.
  ///   - onDemand: The services that a test may start, which need no note.
  func enabledServices(targets: [String] = [], onDemand: [String] = []) throws -> [Service] {
    let written: String = profiles.isEmpty ? variables.use("COMPOSE_PROFILES") ?? "" : ""
    let listed: [String] = written.split { $0 == "," || $0.isWhitespace }.map(String.init)
    let implied: [String] = services.filter { targets.contains($0.name) }.flatMap { (try? $0.profiles) ?? [] }
    let chosen = Set<String>(profiles + listed + implied)
    let needed: [String] = servicesOfSuite
    let (enabled, disabled) = try services.reduce(into: ([Service](), [String]())) { result, service in
      let own = try variables.notes.problems.attempt { try service.profiles } ?? []
      if own.isEmpty || chosen.contains("*") || own.contains(where: chosen.contains)
        || needed.contains(service.name)
      {
        result.0.append(service)
      } else if !onDemand.contains(service.name) {
        result.1.append(service.name)
      }
    }
    if !disabled.isEmpty {
      variables.notes.add(
        "services not started because --profile does not enable their profiles: \(disabled.listed)",
        as: .testArrangement)
    }
    return enabled
  }

  /// The suite's service and all that it depends on. The other services of its profile may be other suites.
  private var servicesOfSuite: [String] {
    var open: [String] = suiteService.map { [$0] } ?? []
    var found: [String] = []
    while let name = open.popLast() {
      guard !found.contains(name), let service = services.first(where: { $0.name == name }) else { continue }
      found.append(name)
      for key in ["depends_on", "links", "volumes_from"] {
        let entries: [Value] = (try? service.value[key]?.pairs()) ?? []
        open += entries.filter { $0["required"]?.scalar != "false" }.map { $0.key.cut(at: ":").head }
      }
      if let owner = service.networkOwner { open.append(owner) }
    }
    return found
  }

  /// The declaration of a volume, network, config or secret that a service names.
  func declaration(of name: String, in section: String, usedAt place: Place) throws -> Value {
    if let value = declarations[section]?[name] { return value }
    let advice = Spelling.advice(for: name, among: declarations[section]?.keys.sorted() ?? [])
    throw place.problem("\(name.quoted) is not declared in the top-level \(section) section\(advice)")
  }

  private static func projectName(_ text: String) -> String {
    let kept = text.lowercased().utf8.filter { $0.isInName || $0 == UInt8(ascii: "-") }
    return String(decoding: kept.drop { !$0.isLetter && !$0.isDigit }.prefix(100), as: UTF8.self)
  }

  private func documents(of file: String, in folder: String, namedAt origin: Place?) throws -> [Value] {
    let text = try variables.budget.text(of: file, namedAt: origin)
    let documents = try YAMLReader.documents(
      text, at: Place(file: file, folder: folder), budget: variables.budget)
    for document in documents {
      if document["services"] == nil, let entry = try document.entries().first(where: { $0["image"] != nil }),
        !entry.key.hasPrefix("x-")
      {
        throw entry.keyPlace.problem(
          "service \(entry.key.quoted) must be nested under the top-level services key")
      }
      if document["apiVersion"] != nil {
        throw document.problem("this is a Kubernetes manifest, not a Compose file")
      }
      try variables.notes.problems.attempt {
        try document.allow(["services", "name", "version", "include", "models"] + Self.sections)
      }
    }
    return documents
  }

}

// MARK: - Merging, include and extends

extension Project {
  /// Merges documents in order. As in Docker Compose, `include` and `extends` are resolved in each document first.
  ///
  /// - Parameter within: The real paths of the files, and of the files that include them.
  private mutating func load(_ documents: [Value], variables: Variables, within: [String]) throws -> Value {
    var root = Value(.null, at: start)
    for written in documents {
      let own = try variables.substitute(written)
      var document = Value(.null, at: own.place)
      for entry in try own["include"]?.items() ?? [] {
        // Of two included files, the first wins.
        document = try include(entry, variables: variables, within: within).merged(with: document)
          .checkingSize()
      }
      document = try document.merged(with: own.removing("include")).checkingSize()
      extended = [:]
      if let services = document["services"] {
        // An override file may also extend a service of an earlier file.
        let resolved = try services.entries().map { (service: Value) throws -> Value in
          do {
            return try resolve(service, in: [document, root], variables: variables)
          } catch var problem as Problem where !problem.isFatal {
            if isOmitted(service.key) { return service }
            problem.services = [service.key]
            throw problem
          }
        }
        document = try document.setting(services.with(.map(resolved)))
      }
      root = try root.merged(with: document).withoutResets.checkingSize()
    }
    return root
  }

  private mutating func include(_ entry: Value, variables: Variables, within: [String]) throws -> Value {
    if entry.scalar == nil { try entry.allow(["path", "project_directory", "env_file"]) }
    let files = try (entry.scalar == nil ? entry.required("path") : entry).oneOrMore().map {
      try $0.path(variables)
    }
    guard let first = files.first else { return entry.with(.null) }
    let real = files.compactMap(Paths.real)
    guard !real.contains(where: within.contains) else { throw entry.problem("\(first) includes itself") }
    guard within.count < Budget.depth else {
      throw entry.problem("include is nested more than \(Budget.depth) levels deep")
    }
    let folder = try entry["project_directory"]?.path(variables) ?? Paths.folder(of: first)
    let environmentFiles = try (entry["env_file"]?.oneOrMore() ?? []).map {
      (try $0.path(variables), Optional($0.place))
    }
    let own = try variables.adding(environmentFiles, orDefaultIn: folder)
    let root = try load(
      files.flatMap { try documents(of: $0, in: folder, namedAt: entry.place) }, variables: own,
      within: within + real)
    guard let services = root["services"] else { return root }
    return try root.setting(
      services.with(.map(services.entries().map { try $0.fillingEnvironment(from: own) })))
  }

  /// A service with all that it extends.
  ///
  /// - Parameter roots: The documents in which a service without a `file` is looked up, in order.
  private mutating func resolve(_ service: Value, in roots: [Value], variables: Variables, depth: Int = 0)
    throws
    -> Value
  {
    guard let link = service["extends"] else { return service }
    guard depth < Budget.depth else {
      throw link.keyPlace.problem("extends forms a cycle, or a chain of more than \(Budget.depth) services")
    }
    if link.scalar == nil { try link.allow(["service", "file"]) }
    let name = try (link.scalar == nil ? link.required("service") : link).text()
    var roots = roots
    if let file = try link["file"]?.path(variables) {
      let root =
        try extended[file]
        ?? documents(of: file, in: Paths.folder(of: file), namedAt: link.place).map(variables.substitute)
        .reduce(Value(.null, at: Place(file: file, folder: "."))) { try $0.merged(with: $1) }
      extended[file] = root
      roots = [root]
    }
    guard let base = roots.compactMap({ $0["services"]?[name] }).first else {
      throw link.problem("\(roots[0].place.file) has no service \(name.quoted) to extend")
    }
    try variables.budget.spend(base.bytes, at: link.place)
    var resolved = try resolve(base, in: roots, variables: variables, depth: depth + 1).withoutResets
    // The default build context is the directory of the file that extends.
    if var build = resolved["build"], build.isMap, build["context"] == nil {
      build.place.folder = link.place.folder
      resolved = try resolved.setting(build)
    }
    return try resolved.extended(by: service.removing("extends"))
  }
}

extension Value {
  /// The same service, in whose `environment` list the names without a value get the values of an included project.
  fileprivate func fillingEnvironment(from variables: Variables) throws -> Value {
    guard let list = self["environment"], list.isList else { return self }
    let items = try list.items().map { item in
      guard let name = item.scalar, !name.contains("="), let value = variables.use(name) else { return item }
      return item.with(.text("\(name)=\(value)"))
    }
    return try setting(list.with(.list(items)))
  }

  /// The same project. Throws if it has too many services.
  fileprivate func checkingSize() throws -> Value {
    guard let extra = try self["services"]?.entries().dropFirst(Budget.services).first else { return self }
    throw extra.keyPlace.problem("too many services (the limit is \(Budget.services))")
  }

  /// Its cost for the ``Budget``.
  var bytes: Int {
    switch content {
    case .null: Budget.valueBytes
    case .text(let text): Budget.valueBytes + text.utf8.count
    case .list(let values), .map(let values): values.reduce(Budget.valueBytes) { $0 + $1.bytes }
    }
  }
}
