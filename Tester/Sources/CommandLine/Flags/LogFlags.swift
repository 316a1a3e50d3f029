import ArgumentParser
import EddyEngine

/// The flags for what is shown during a run.
final class LogFlags: ParsableArguments {
  @Flag(help: "Print each client operation and each fault.")
  var logOps = false

  @Flag(help: "Print what the nodes write to standard error.")
  var logStderr = false

  @Flag(help: "Print each message when it is sent.")
  var logNetSend = false

  @Flag(help: "Print each message when it is delivered or dropped.")
  var logNetRecv = false

  @Flag(name: [.short, .long], help: "Do not show progress.")
  var quiet = false

  @Flag(help: LogFlags.verboseHelp) var verbose = false

  static var verboseHelp: ArgumentHelp { "Print all notes and tables, even if the test passes." }

  var options: LogOptions {
    var options = LogOptions()
    options.operations = logOps
    options.standardError = logStderr
    options.sentMessages = logNetSend
    options.receivedMessages = logNetRecv
    options.quiet = quiet
    options.verbose = verbose
    return options
  }
}
