import EddyServices
import EddySimulation

extension Fingerprint {
  /// The digests of the parts of a project's configuration, joined by hyphens.
  ///
  /// Findings files store it, so the text of a part must not change. Append a part for a new setting.
  static func configurationDigest(of project: ComposeProject, in directory: String) -> String {
    let composition: Composition = project.test.composition
    let services: [ServiceDefinition] = composition.services
    let basics: String = services.map { basicSettings(of: $0) }.joined(separator: ", ")
    var parts: [String] = [
      "[\(basics)] \(composition.templates) \(project.inputs)",
      services.map { containerSettings(of: $0) }.joined(separator: "\n"),
      services.map { $0.restartsWith.description }.joined(separator: "\n"),
    ]
    if composition.suite != nil { parts.append(services.map { routes(of: $0.host) }.joined(separator: "\n")) }
    let digests: [String] = parts.map { (part: String) -> String in
      digest(of: part.replacing(directory, with: "."))
    }
    return digests.joined(separator: "-")
  }

  /// The same parts for one service, as text.
  static func settings(of service: ServiceDefinition, in composition: Composition) -> String {
    let ports: String = composition.suite == nil ? "" : routes(of: service.host)
    return "\(basicSettings(of: service)) \(containerSettings(of: service)) \(service.restartsWith) \(ports)"
  }

  private static func routes(of host: HostNames) -> String {
    let ports: [String] = host.publishedPorts.sorted { $0.key < $1.key }.map { "\($0.key):\($0.value)" }
    return "\(ports) \(host.localhost ?? -1)"
  }

  /// The settings that version 0.3.0 had, as Swift described them there.
  private static func basicSettings(of service: ServiceDefinition) -> String {
    func field<Value>(_ name: String, _ value: Value) -> String { "\(name): \(String(reflecting: value))" }
    func record(_ name: String, _ fields: [String]) -> String {
      "EddyServices.\(name)(\(fields.joined(separator: ", ")))"
    }
    let host: HostNames = service.host
    let names: [String] = [
      field("name", host.name), field("aliases", host.aliases), field("address", host.address),
      field("extraHosts", host.extraHosts),
    ]
    let spared: ServiceDefinition.FaultKinds = service.sparedFrom.intersection([.network, .kill, .pause])
    var files: String = field("files", service.files)
    for added in [", isExternal: false", ", isExternal: true"] { files = files.replacing(added, with: "") }
    let fields: [String] = [
      field("name", service.name), "host: \(record("HostNames", names))", files,
      field("program", service.program), field("healthCheck", service.healthCheck),
      field("dependencies", service.dependencies), field("restart", service.restart),
      field("sparedFrom", spared), field("exitIsResult", service.exitIsResult),
    ]
    return record("ServiceDefinition", fields)
  }

  private static func containerSettings(of service: ServiceDefinition) -> String {
    var words: [String] = ["\(service.host.qualifiedNames)", "\(service.disposableVolumes)"]
    words.append("\(service.memoryLimit ?? 0) \(service.sparedFrom.rawValue)")
    for version in service.versions {
      words.append("\(version.stop.signal) \(version.stop.gracePeriod) \(version.stop.hasInit)")
    }
    if let previous = service.previous {
      words.append(
        "\(basicSettings(of: service.beforeUpgrade)) \(previous.allowsRollback) \(previous.isManual)")
    }
    return words.joined(separator: " ")
  }
}
