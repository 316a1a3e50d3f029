import CEddyVirtualProcess
import EddyContainers
import EddyProcess
import EddyServices

/// A program that runs in real time, on the standard streams of this process.
struct UntracedProgram {
  var path: String
  var arguments: [String]
  var environment: [String]
  var service: ServiceLaunch?
  var mounts: [(source: String, target: String)] = []
  var joinsWorld = false
  var takesTerminal = false
  var replacesCaller: Bool = false
  /// That of a service comes from its program.
  var workingDirectory: String = "/"

  /// Returns the exit code, or a negated error number.
  func run() -> Int32 {
    withArgumentVector([path, service?.program.workingDirectory ?? workingDirectory] + arguments) {
      arguments in
      withArgumentVector(environment) { environment in
        withArgumentVector(mounts.flatMap { [$0.source, $0.target] }) { mounts in
          Ptrace.withUser(of: service) { user in
            var command = eddy_debug_command(
              path: arguments[0]!, arguments: arguments + 2, environment: environment,
              joins_world: joinsWorld,
              user: user, mounts: mounts, takes_terminal: takesTerminal, replaces_caller: replacesCaller,
              working_directory: arguments[1]!)
            return eddy_debug_run(&command)
          }
        }
      }
    }
  }
}
