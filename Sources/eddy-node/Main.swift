import EddyDaemon
import EddyEventLoop
import EddyNode
import EddyRegistry

/// The daemon: one node of a cluster, on standard input and output.
@main
enum Main {
  static func main() {
    let arguments = CommandLine.arguments.dropFirst()
    if arguments.isEmpty, !System.isInputTerminal { return run([]) }
    guard let text = Manual.answer(Array(arguments)) else { return run(arguments) }
    print(text)
  }

  /// Runs a workload until standard input ends or a signal ends the process.
  private static func run(_ arguments: ArraySlice<String>) {
    if let name = arguments.first, !name.hasPrefix("--") {
      guard let workload = workload(named: name) else {
        refuse(FlagError("Unexpected argument '\(name)'"), nil)
      }
      run(workload, arguments.dropFirst())
    } else if let workload = workload(named: RunEnvironment.current.workload) {
      run(workload, arguments)
    } else {
      runWithoutWorkload(arguments)
    }
  }

  private static func workload(named name: String?) -> (any WorkloadFlags.Type)? {
    HandlerRegistry.all.first { $0.workload == name }
  }

  private static func run(_ workload: any WorkloadFlags.Type, _ arguments: ArraySlice<String>) {
    do throws(FlagError) {
      let values = try FlagValues(arguments, of: workload.flags + DaemonFlags.all)
      let flags = try workload.init(values)
      let options = DaemonFlags.options(values, storesData: flags.promise.isDurable)
      if options.dataDirectory != nil, !options.storesData {
        throw FlagError(
          "--data-dir is not supported: \(workload.workload)\(flags.promise.isMinimal ? " --simple" : "") nodes store nothing on disk"
        )
      }
      Daemon.run(flags.makeHandler(), options: options)
    } catch {
      refuse(error, workload)
    }
  }

  private static func runWithoutWorkload(_ arguments: ArraySlice<String>) {
    do throws(FlagError) {
      let names = arguments.map { $0.prefix { $0 != "=" } }
      if let flag = HandlerRegistry.all.flatMap({ $0.flags }).first(where: { names.contains("--\($0.name)") })
      {
        throw FlagError(
          "--\(flag.name) requires a workload. Put its name first, as in '-- WORKLOAD --\(flag.name)'")
      }
      let values = try FlagValues(arguments, of: DaemonFlags.all)
      Daemon.run(DetectedWorkload(), options: DaemonFlags.options(values, storesData: true))
    } catch {
      refuse(error, nil)
    }
  }

  /// The exit code for wrong arguments is that of sysexits.h.
  private static func refuse(_ error: FlagError, _ workload: (any WorkloadFlags.Type)?) -> Never {
    let command = ["eddy-node", workload?.workload].compactMap(\.self).joined(separator: " ")
    System.writeToStandardError(
      "error: \(error)\n\(Manual.usage(workload))\n  See '\(command) --help' for more information.\n")
    System.exit(64)
  }
}
