/// The version from which a service is upgraded: `x-eddy: {previous: …}`. Both versions have the same names and volumes.
package struct PreviousVersion: Sendable, Equatable {
  /// As ``ServiceFiles/image``.
  package var image: String?
  /// As ``ServiceFiles/mounts``; nil for those of the new version.
  package var mounts: [ServiceFiles.Mount]?
  package var program: ServiceProgram
  package var healthCheck: HealthCheck?
  package var stop = StopPolicy()
  /// Whether Eddy may return to this version by itself.
  package var allowsRollback = false
  /// Whether only `eddy-ctl` changes the version.
  package var isManual = false
  /// Why the upgrade does not change the running code, and what to do, without a final period. Nil if it does.
  package var unchangedReason: String?
  /// What sentences call this version and the new one.
  package var names: [String] = ["the previous version", "the new version"]

  package init(program: ServiceProgram) { self.program = program }
}

extension ServiceDefinition {
  /// The service as a run starts it: in its previous version, if it has one.
  package var beforeUpgrade: ServiceDefinition {
    guard let previous else { return self }
    var service = self
    service.files.image = previous.image
    service.files.mounts = previous.mounts ?? files.mounts
    service.program = previous.program
    service.healthCheck = previous.healthCheck
    service.stop = previous.stop
    return service
  }

  /// The service in each of its versions, the oldest first.
  package var versions: [ServiceDefinition] { previous == nil ? [self] : [beforeUpgrade, self] }
}
