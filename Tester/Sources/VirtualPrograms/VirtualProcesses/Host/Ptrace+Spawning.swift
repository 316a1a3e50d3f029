import CEddyVirtualProcess
import EddyContainers
import EddyEventLoop
import EddyProcess
import EddyServices
import EddyVirtualKernel

extension Ptrace {
  /// The descriptors of standard input, output and error.
  typealias Streams = (Int32, Int32, Int32)

  private static let notificationRules = FilterRule.notifications.map(eddy_rule.init)

  /// Starts a program, stopped at its exec. Returns its process ID.
  ///
  /// - Parameter service: Nil unless the program belongs to a service.
  static func spawn(
    _ setup: NodeSetup, _ program: ServiceProgram, _ streams: Streams, as service: ServiceLaunch?
  ) throws -> Int32 {
    let path = service?.path ?? program.arguments[0]
    let rules = FilterRule.stops(
      hasDisk: setup.disks != nil, stopsAtOutput: setup.stopsAtOutput, watchesHost: setup.watchesHost
    ).map(
      eddy_rule.init)
    let result = withArgumentVector([path, program.workingDirectory] + program.arguments) { arguments in
      withArgumentVector(service?.environment ?? program.environment) { environment in
        rules.withUnsafeBufferPointer { rules in
          withUser(of: service) { user in
            var command = eddy_traced_command(
              path: arguments[0]!, arguments: arguments + 2, environment: environment,
              standard_input: streams.0,
              standard_output: streams.1, standard_error: streams.2, rules: rules.baseAddress!,
              rule_count: Int32(rules.count), user: user, working_directory: arguments[1]!)
            return eddy_trace_spawn(&command)
          }
        }
      }
    }
    guard result < 0 else {
      eddy_notifications_allow(
        result, setup.callsBeforeNotifications, notificationRules, Int32(notificationRules.count))
      return result
    }
    let error = Errno(code: -result)
    let step: String = String(cString: eddy_trace_failed_step())
    if let sentence = service?.explain(error, at: step) { throw ProgramLaunch.CannotStart(reason: sentence) }
    // Linux hides the memory of a program whose executable the user may not read.
    if step == "process_vm_readv", service == nil, (try? FileSystem.open(path, for: .read)) == nil {
      throw ProgramLaunch.CannotStart(reason: "virtual time requires that \(path) is readable. Use chmod +r")
    }
    if let obstacle = ProgramLaunch.Obstacle(ofStart: result) { throw obstacle }
    throw ProgramLaunch.CannotStart(reason: error.explanation(ofStarting: path))
  }

  static func withUser(
    of service: ServiceLaunch?, _ body: (UnsafePointer<eddy_service_user>?) -> Int32
  ) -> Int32 {
    guard let service else { return body(nil) }
    return service.groups.withUnsafeBufferPointer { groups in
      let user = eddy_service_user(
        user: service.user, group: service.group, groups: groups.baseAddress!,
        group_count: Int32(groups.count),
        is_pretended: service.isPretended, dropped_capabilities: service.droppedCapabilities)
      return withUnsafePointer(to: user, body)
    }
  }
}
