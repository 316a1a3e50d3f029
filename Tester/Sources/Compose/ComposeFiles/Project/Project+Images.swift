import EddyProcess
import EddyServices
import EddyText

// The images of services, and how they are built.

extension Project {
  /// The build keys that do not change an image's files.
  private static let irrelevantBuildKeys = [
    "cache_from", "cache_to", "isolation", "labels", "platforms", "provenance", "sbom",
  ]

  private static let pullPolicies: [String: ImageRequest.PullPolicy] = [
    "always": .always, "missing": .ifMissing, "if_not_present": .ifMissing, "never": .never, "build": .never,
  ]

  /// The image of a service and the value that selects it; nil for the host file system.
  func imageRequest(of service: Service) throws -> (request: ImageRequest, origin: Value)? {
    if let misplaced = service.value["x-eddy"]?["may_lose"] {
      throw misplaced.keyPlace.problem("may_lose belongs in the top-level x-eddy, beside services")
    }
    try service.value["x-eddy"]?.allow([
      "image", "recreate", "disposable_volumes", "previous", "rollback", "upgrade",
    ])
    let replacement = service.value["x-eddy"]?["image"]
    if replacement?.scalar == "host" { return nil }
    let build = replacement == nil ? service.value["build"] : nil
    let written = replacement ?? (build == nil ? service.value["image"] : service.given("image"))
    guard let origin = written ?? build else { return nil }
    // The second name is that of Compose V1 and of podman-compose.
    let names =
      try written.map { [try $0.text()] } ?? ["-", "_"].map { (name + $0 + service.name).lowercased() }
    guard !names[0].isEmpty else { throw origin.mismatch("an image name") }
    var request = ImageRequest(
      names: names, directory: Paths.real(origin.place.folder) ?? origin.place.folder)
    request.build = build.map { _ in ImageBuild(context: "") }
    request.pullPolicy = Self.pullPolicies[service.value["pull_policy"]?.scalar ?? ""] ?? .ifMissing
    return (request, origin)
  }

  /// Looks up a service's image; nil for the host file system.
  func image(of service: Service, by find: (ImageRequest) throws -> Image) throws -> Image? {
    guard let (request, origin) = try imageRequest(of: service) else { return nil }
    do {
      return try find(request)
    } catch is ComposeFile.MissingImage {
      let isBuilt = request.build != nil
      var problem = origin.keyPlace.problem(
        "image \(request.name) not found" + (isBuilt ? " (service \(service.name) builds it)" : ""))
      let isKnown: Bool = service.value["x-eddy"]?["image"] == nil
      problem.missingImages = [
        .init(
          name: request.name, isBuilt: isBuilt, isKnownToCompose: isKnown,
          profiles: (try? service.profiles) ?? [])
      ]
      throw problem
    } catch {
      throw origin.problem("\(error)")
    }
  }

  /// The enabled services, each after the services that it depends on.
  ///
  /// - Parameter targets: The services that run whatever their profiles are.
  func outline(targets: [String]) throws -> [ComposeFile.Outline] {
    let enabled = try enabledServices(targets: targets).filter {
      $0.scale?.scalar != "0" || $0.name == suiteService || $0.value["build"] != nil
    }
    let dependencies = enabled.map { (try? $0.value["depends_on"]?.pairs()) ?? [] }
    let jobs = dependencies.joined().filter { $0["condition"]?.scalar == "service_completed_successfully" }
      .map(\.key)
    var (outlines, visited) = ([ComposeFile.Outline](), Set<Int>())
    func visit(_ index: Int) throws {
      guard visited.insert(index).inserted else { return }
      let service = enabled[index]
      let contexts = (try? service.value["build"]?["additional_contexts"]?.pairs()) ?? []
      for name in dependencies[index].map(\.key) + contexts.compactMap(Self.serviceName) {
        if let other = enabled.firstIndex(where: { $0.name == name }) { try visit(other) }
      }
      if let entry = service.given("pull_policy"), let policy = entry.scalar, Self.pullPolicies[policy] == nil
      {
        variables.notes.warn(
          "\(entry.keyPlace): ignored pull_policy \(policy.quoted). To update the image, run 'eddy image sync --pull'."
        )
      }
      variables.notes.problems.currentService = service.name
      defer { variables.notes.problems.currentService = nil }
      try variables.notes.problems.attempt {
        var image = try imageRequest(of: service)?.request
        if image?.build != nil { image?.build = try build(of: service) }
        var previousImage: ImageRequest?
        if service.value["x-eddy"]?["previous"]?["image"] != nil, let old = try service.previous() {
          previousImage = try imageRequest(of: old)?.request
        }
        outlines.append(
          .init(
            name: service.name, image: image, previousImage: previousImage, ports: service.ports,
            keepsRunning: !jobs.contains(service.name) && service.scale?.scalar != "0"))
      }
    }
    for index in enabled.indices { try visit(index) }
    return outlines
  }

  /// The service whose image a build context such as `service:base` stands for.
  private static func serviceName(inContext context: Value) -> String? {
    context.scalar.flatMap { $0.hasPrefix("service:") ? $0.cut(at: ":").tail : nil }
  }

  private func build(of service: Service) throws -> ImageBuild {
    let written = try service.value.required("build").longBuild
    var build = ImageBuild(
      context: try location(written["context"] ?? written.entry("context", "."), service))
    for entry in try written.entries() where !entry.isNull && !entry.key.hasPrefix("x-") {
      switch entry.key {
      case "context": break
      case "dockerfile": build.dockerfile = entry.scalar == "" ? nil : try entry.text()
      case "tags": build.flags += try entry.items().map { "--tag=\(try $0.text())" }
      case "dockerfile_inline": build.inlineDockerfile = try entry.text()
      case "target": build.target = entry.scalar == "" ? nil : try entry.text()
      case "args":
        let values = try entry.pairs().map {
          ($0.key, $0.isNull ? service.variables.use($0.key) : try $0.text())
        }
        build.arguments = Dictionary(values) { $1 }.compactMapValues(\.self).sorted { $0.key < $1.key }.map {
          "\($0)=\($1)"
        }
      case "additional_contexts":
        build.flags += try entry.pairs().map { "--build-context=\($0.key)=\(try location($0, service))" }
      case "extra_hosts":
        build.flags += try entry.hostEntries().map { try $0.hostMapping() }.map {
          "--add-host=\($0.name):\($0.address)"
        }
      case "network": build.flags.append("--network=\(try entry.text())")
      case "shm_size": build.flags.append("--shm-size=\(try entry.byteCount())")
      case "no_cache": if try entry.flag() { build.flags.append("--no-cache") }
      case "pull": if try entry.flag() { build.flags.append("--pull") }
      case "ssh":
        build.flags += try entry.pairs().map { "--ssh=" + $0.key + ($0.scalar.map { "=" + $0 } ?? "") }
      case "secrets": for secret in try entry.items() { try add(secret: secret, of: service, to: &build) }
      case _ where Self.irrelevantBuildKeys.contains(entry.key): break
      default: variables.notes.warn("\(entry.keyPlace): ignored the build key \(entry.key).")
      }
    }
    return build
  }

  /// A build context: an absolute path, or a URL.
  private func location(_ context: Value, _ service: Service) throws -> String {
    if let name = Self.serviceName(inContext: context) {
      guard let other = services.first(where: { $0.name == name }), let image = try imageRequest(of: other)
      else {
        throw context.problem("there is no service \(name.quoted) with an image")
      }
      return "docker-image://\(image.request.name)"
    }
    let text = try context.text()
    let isURL = text.contains("://") || text.hasPrefix("git@") || text.hasPrefix("github.com/")
    if isURL, !text.hasPrefix("-") { return text }
    let path = try context.path(service.variables)
    return Paths.real(path) ?? Paths.join(Paths.real(".") ?? ".", path)
  }

  private func add(secret: Value, of service: Service, to build: inout ImageBuild) throws {
    let name = try (secret.scalar == nil ? secret.required("source") : secret).text()
    let id = try secret["target"]?.text() ?? name
    let declared = try declaration(of: name, in: "secrets", usedAt: secret.place)
    if let variable = try declared["environment"]?.text() {
      build.secretVariables[variable] = service.variables.use(variable)
      build.flags.append("--secret=id=\(id),env=\(variable)")
    } else {
      build.flags.append("--secret=id=\(id),src=\(try location(declared.required("file"), service))")
    }
  }
}

extension Value {
  /// An entry of `extra_hosts`: `name=address` or `name:address`.
  func hostMapping() throws -> (name: String, address: String) {
    let text = try text()
    guard case (let name, let written?) = text.cut(at: text.contains("=") ? "=" : ":"), name.isPlainName,
      case let address = written.filter({ $0 != "[" && $0 != "]" }),
      address == "host-gateway"
        || !address.isEmpty && address.allSatisfy({ $0.isHexDigit || ".:".contains($0) })
    else { throw mismatch("a host name and an IP address, such as legacy=192.0.2.1") }
    return (name, address)
  }
}
