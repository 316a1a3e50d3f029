import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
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

  /// Makes /proc/1/fd of a service lead to the standard streams of its program, as in a container.
  func linkStreams(of process: Int32) {
    guard setup.services != nil, let directory = world?.files.locate(EDDY_SERVICE_STREAMS) else { return }
    for stream in 0...2 {
      try? FileSystem.link("\(directory)/\(stream)", to: "/proc/\(eddy_inner_id(process))/fd/\(stream)")
    }
  }

  private func launch(_ program: ServiceProgram) throws(StartError) -> ServiceLaunch {
    guard let world, let root = try world.root?.get() else { throw .forbidden("namespaces", .notPermitted) }
    root.begin(incarnation: incarnation, in: world.files)
    return try ServiceLaunch(
      program, in: world.files, host: setup.hosts.hostName(of: number), isPretended: root.hasOneUser)
  }
}
