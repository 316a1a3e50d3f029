import EddyDaemon
import EddyEventLoop
import EddyNode
import EddyRegistry

/// The daemon: one node of a cluster, on standard input and output.
@main
enum Main {
  static func main() {
    let arguments = CommandLine.arguments.dropFirst()
    if arguments.isEmpty, !System.isInputTerminal { return runWithoutWorkload([]) }
    guard let text = Manual.answer(Array(arguments)) else { return run(arguments) }
    print(text)
  }

  /// Runs a workload until standard input ends or a signal ends the process.
  private static func run(_ arguments: ArraySlice<String>) {
    if arguments.first?.hasPrefix("--") == true { return runWithoutWorkload(arguments) }
    guard let name = arguments.first, let workload = HandlerRegistry.all.first(where: { $0.workload == name })
    else {
      refuse(FlagError("Unexpected argument '\(arguments.first ?? "")'"), nil)
    }
    do throws(FlagError) {
      let values = try FlagValues(arguments.dropFirst(), of: workload.flags + DaemonFlags.all)
      let flags = try workload.init(values)
      let options = DaemonFlags.options(values)
      if options.dataDirectory != nil, !flags.promise.isDurable {
        throw FlagError(
          "--data-dir is not supported: \(name)\(flags.promise.isMinimal ? " --simple" : "") nodes store nothing on disk"
        )
      }
      Daemon.run(flags.makeHandler(), options: options)
    } catch {
      refuse(error, workload)
    }
  }

  private static func runWithoutWorkload(_ arguments: ArraySlice<String>) {
    do throws(FlagError) {
      let needWorkload = HandlerRegistry.all.flatMap { $0.flags } + [DaemonFlags.dataDir]
      let names = arguments.map { $0.prefix { $0 != "=" } }
      if let flag = needWorkload.first(where: { names.contains("--\($0.name)") }) {
        throw FlagError(
          "--\(flag.name) requires a workload. Put its name first, as in '-- WORKLOAD --\(flag.name)'")
      }
      Daemon.run(
        DetectedWorkload(), options: DaemonFlags.options(try FlagValues(arguments, of: DaemonFlags.all)))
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
