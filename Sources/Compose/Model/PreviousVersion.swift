/// The version from which a service is upgraded: `x-eddy: {previous: …}`. Both versions have the same names and mounts.
package struct PreviousVersion: Sendable, Equatable {
  /// As ``ServiceFiles/image``.
  package var image: String?
  package var program: ServiceProgram
  package var healthCheck: HealthCheck?
  package var stop = StopPolicy()
  /// Whether Eddy may return to this version by itself.
  package var allowsRollback = false
  /// Whether only `eddy-ctl` changes the version.
  package var isManual = false

  package init(program: ServiceProgram) { self.program = program }
}

extension ServiceDefinition {
  /// The service as a run starts it: in its previous version, if it has one.
  package var beforeUpgrade: ServiceDefinition {
    guard let previous else { return self }
    var service = self
    service.files.image = previous.image
    service.program = previous.program
    service.healthCheck = previous.healthCheck
    service.stop = previous.stop
    return service
  }

  /// The service in each of its versions, the oldest first.
  package var versions: [ServiceDefinition] { previous == nil ? [self] : [beforeUpgrade, self] }
}
