import CEddyVirtualProcess
package import EddyContainers
import EddyEventLoop
import EddyProcess
package import EddyServices
import EddyVirtualKernel

/// Runs a program in real time, in the namespaces and the root file system that a service would get.
package enum ConfinedProgram {
  /// Ends this process as the program has ended. This process must have one thread.
  ///
  /// - Parameter folder: The directory for the writable layer.
  package static func run(_ service: ServiceDefinition, _ access: HostAccess, in folder: String)
    throws(ContainerError)
    -> Never
  {
    guard eddy_group_take_rights() else { throw .forbidden("namespaces", .notPermitted) }
    let hosts = Hosts(names: [service.host.name])
    let roots = ServiceRoots(
      [service], hosts: hosts, folder: folder, bytecode: nil, hasDisks: false, access: access)
    _ = try roots.all[0].get()
    guard let namespaces = Namespaces(node: 0, hosts: hosts, roots: roots),
      let root = try namespaces.root?.get(),
      namespaces.hasOwnNetwork || access.keepsNetwork
    else { throw .forbidden("namespaces", .notPermitted) }
    let launch = try ServiceLaunch(service.program, in: namespaces.files, host: service.host.name, of: root)
    var program = UntracedProgram(
      path: launch.path, arguments: service.program.arguments, environment: launch.environment,
      service: launch)
    program.joinsWorld = true
    program.replacesCaller = true
    throw .service("cannot start \(launch.path): \(Errno(code: -namespaces.enter(program.run)))")
  }
}
