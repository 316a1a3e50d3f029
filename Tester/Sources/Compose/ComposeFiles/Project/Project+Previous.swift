import EddyServices
import EddyText

// The keys of `x-eddy` that declare an upgrade.

extension Project.Service {
  /// The service with the keys of `previous` laid over it, as by an override file. Nil if it declares no upgrade.
  func previous() throws -> Project.Service? {
    guard let settings = value["x-eddy"], settings.isMap else { return nil }
    guard let written = settings["previous"], try !written.isMap || !written.entries().isEmpty else {
      let keys: [String] = ["previous", "rollback", "upgrade"]
      guard let entry = try settings.entries().first(where: { keys.contains($0.key) }) else { return nil }
      throw entry.keyPlace.problem(
        "an upgrade requires an image, a command, an environment or volumes under previous")
    }
    try written.allow(["image", "entrypoint", "command", "environment", "healthcheck", "volumes"])
    var old: Value = try value.extended(by: written.removing("image")).named(name).withoutResets
    if let image = written["image"] {
      // This also turns off the service's `build`, which makes the new version.
      old = try old.removing("pull_policy").setting(settings.setting(image))
    }
    return Project.Service(value: old, variables: variables)
  }

  fileprivate func hasManualUpgrade() throws -> Bool {
    guard let mode = value["x-eddy"]?["upgrade"], mode.scalar != "auto" else { return false }
    guard mode.scalar == "manual" else { throw mode.mismatch("auto or manual") }
    return true
  }
}

extension Project {
  /// The previous version of a replica; nil if its service declares none.
  ///
  /// - Parameter current: The replica's new version, and `currentImage` its image.
  func previousVersion(
    of service: Service, current: ServiceDefinition, currentImage: Image?, machineEnvironment: [String],
    mounts: inout MountReader, findImage: (ImageRequest) throws -> Image
  ) throws -> PreviousVersion? {
    guard let old = try service.previous() else { return nil }
    guard suiteService == nil else {
      variables.notes.add("--suite tests no upgrades, so \(service.name) runs only in its new version")
      return nil
    }
    var oldImage: Image? = currentImage
    if service.value["x-eddy"]?["previous"]?["image"] != nil { oldImage = try image(of: old, by: findImage) }
    let isComplete = !current.program.arguments.isEmpty
    let program = try old.program(
      image: oldImage, isComplete: isComplete, inherited: oldImage?.environment ?? machineEnvironment,
      hostName: current.host.name)
    var version = PreviousVersion(program: program)
    version.image = oldImage?.root
    version.healthCheck = try old.healthCheck(image: oldImage)
    version.stop = try old.stopPolicy(image: oldImage)
    version.allowsRollback = try service.value["x-eddy"]?["rollback"]?.flag() ?? false
    version.isManual = try service.hasManualUpgrade()
    version.mounts = current.files.mounts
    let written: [Value] = try service.value["x-eddy"]?["previous"]?.entries() ?? []
    if written.contains(where: { $0.key == "volumes" }) {
      // Both versions get the volumes that the new image declares.
      version.mounts = try mounts.files(of: old, node: current.name, image: currentImage).mounts
    }
    let marks: [[String]] = try [versionMarks(of: old, program), versionMarks(of: service, current.program)]
    for index in marks.indices {
      guard let mark = marks[index].first(where: { !marks[1 - index].contains($0) }) else { continue }
      version.names[index] = "`\(mark.visible(limit: 80))`"
    }
    return version
  }

  /// What may tell a version from another, the best first. Other variables may be secrets.
  private func versionMarks(of service: Service, _ program: ServiceProgram) throws -> [String] {
    var marks: [String] = program.environment.filter { $0.cut(at: "=").0.hasSuffix("VERSION") }
    if let image = try imageRequest(of: service) { marks.insert(image.request.name, at: 0) }
    let command: String = program.arguments.joined(separator: " ")
    return command.count <= 40 ? marks + [command] : marks
  }
}
