import EddyEventLoop
import EddyServices
import EddyVirtualKernel

extension NodeSetup {
  /// What a node runs at each start.
  func program(of node: Int) throws(ProgramLaunch.CannotStart) -> ServiceProgram {
    if let services { return services.all[node].program }
    var own = ServiceProgram([program.otherPaths[node] ?? program.path] + (try program.arguments(node)))
    own.environment = program.environment
    return own
  }
}

extension TracedNode {
  /// Starts a program on the node's host, stopped at its exec. Returns its process id.
  func spawn(_ program: ServiceProgram, streams: Tracer.Streams) throws -> Int32 {
    let service = setup.services == nil ? nil : try launch(program)
    guard let world else { return try Tracer.spawn(setup, program, streams, as: service) }
    var id: Int32 = -1
    try world.enter { id = try Tracer.spawn(setup, program, streams, as: service) }
    return id
  }

  private func launch(_ program: ServiceProgram) throws(StartError) -> ServiceLaunch {
    guard let world, let root = try world.root?.get() else { throw .forbidden("namespaces", .notPermitted) }
    root.begin(incarnation: incarnation, in: world.files)
    return try ServiceLaunch(
      program, in: world.files, host: setup.hosts.hostName(of: number), isPretended: root.hasOneUser)
  }
}
