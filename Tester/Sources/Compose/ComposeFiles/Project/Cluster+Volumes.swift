import EddyServices

extension Cluster {
  /// Rejects a volume that only one version of a service mounts, because a service's disk is laid out once.
  func checkVolumesOfUpgrades() throws {
    for service in active where !incomplete.contains(service.name) {
      guard let node = numbers[service.name]?.first, let old = definitions[node].previous?.mounts,
        let written = service.value["x-eddy"]?["previous"]
      else { continue }
      let new: [ServiceFiles.Mount] = definitions[node].files.mounts
      for mount in old + new where old.contains(mount) != new.contains(mount) {
        guard case .volume(let name) = mount.source else { continue }
        let sentence: String =
          name.hasPrefix("@")
          ? "the source of the bind mount at \(mount.target) does not exist"
          : "both versions must mount the same volume at \(mount.target). Only bind mounts and tmpfs may differ"
        throw written.keyPlace.problem(sentence)
      }
    }
  }

  /// Reads `disposable_volumes` of `x-eddy`. The dependencies must be known, because they decide who owns a volume.
  mutating func readDisposableVolumes() throws {
    let problems = notes.problems
    let all: [ServiceDefinition] = definitions
    for service in active where !incomplete.contains(service.name) {
      guard let list = service.value["x-eddy"]?["disposable_volumes"], let nodes = numbers[service.name]
      else { continue }
      for node in nodes {
        let names: [String]? = try problems.attempt { () throws -> [String] in
          try list.items().map { try Self.volume(at: $0, of: node, among: all) }
        }
        guard let names else { break }
        definitions[node].disposableVolumes = names
      }
    }
  }

  private static func volume(at entry: Value, of node: Int, among services: [ServiceDefinition]) throws
    -> String
  {
    let path = try entry.absolutePath()
    let mount: ServiceFiles.Mount? = services[node].files.mounts.first { $0.target == path }
    guard case .volume(let name)? = mount?.source else {
      throw entry.problem("disposable_volumes: no volume is mounted at \(path)")
    }
    guard services.ownVolumes(of: node).contains(name) else {
      throw entry.problem(
        "disposable_volumes: \(services[node].name) must be the only service that writes to \(path)")
    }
    return name
  }
}
