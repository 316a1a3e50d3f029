import EddyServices
import EddySimulatedRuns

extension Fingerprint {
  static func configurationDigest(of project: ComposeProject, in directory: String) -> String {
    let composition: Composition = project.test.composition
    let services: [String] = composition.services.map { settings(of: project.withoutShell($0)) }
    let text: String = "\(services) \(composition.templates) \(project.inputs)" + settings(of: composition)
    return digest(of: text.replacing(directory, with: "."))
  }

  /// The settings that belong to no single service, as text. Empty by default.
  static func settings(of composition: Composition) -> String {
    let losses: [String] = composition.lossGroups.map { " \($0.count) of \($0.members)" }
    let onDemand: [String] = composition.onDemand.map { " \(composition.services[$0].name) on demand" }
    return (losses + onDemand).joined()
  }

  /// The settings of a service that can change a run, as text.
  static func settings(of service: ServiceDefinition) -> String {
    var host: HostNames = service.host
    let ports: [String] = host.publishedPorts.sorted { $0.key < $1.key }.map { "\($0.key):\($0.value)" }
    host.publishedPorts = [:]
    var fields: [Any?] = [
      service.name, host, ports, service.files, service.program, service.healthCheck, service.dependencies,
      service.restart, service.restartsWith, service.stop, service.sparedFrom, service.exitIsResult,
      service.disposableVolumes, service.memoryLimit, service.hasDefaultResolver, service.hasUnknownVolumes,
      service.restrictions,
    ]
    if let previous = service.previous {
      var earlier: ServiceDefinition = service.beforeUpgrade
      earlier.previous = nil
      fields.append("\(settings(of: earlier)) \(previous.allowsRollback) \(previous.isManual)")
    }
    return "\(fields)"
  }
}
