import ArgumentParser
import EddyText

/// Flags that Maelstrom inherits from Jepsen and that have no meaning for child processes on this machine.
/// They are accepted, so that command lines for Maelstrom work unchanged.
struct IgnoredFlags: ParsableArguments {
  @Flag(help: "Ignored: Eddy does not use SSH.")
  var noSSH = false

  @Option(help: ArgumentHelp("Ignored: Eddy does not use SSH.", valueName: "user"))
  var username: String?

  @Option(help: ArgumentHelp("Ignored: Eddy does not use SSH.", valueName: "password"))
  var password: String?

  @Option(help: ArgumentHelp("Ignored: Eddy does not use SSH.", valueName: "file"))
  var sshPrivateKey: String?

  @Flag(help: "Ignored: Eddy does not use SSH.")
  var strictHostKeyChecking = false

  @Flag(help: "Ignored: the nodes always stop when the run ends.")
  var leaveDBRunning = false

  @Flag(help: "Ignored: console output is always text.")
  var loggingJSON = false

  /// A sentence that names the given flags that do nothing; nil if there are none.
  var remark: Diagnostic? {
    let given = [
      ("no-ssh", noSSH), ("username", username != nil), ("password", password != nil),
      ("ssh-private-key", sshPrivateKey != nil), ("strict-host-key-checking", strictHostKeyChecking),
      ("leave-db-running", leaveDBRunning), ("logging-json", loggingJSON),
    ].filter(\.1).map { "--\($0.0)" }
    guard !given.isEmpty else { return nil }
    return
      Diagnostic.warning(
        .ignoredFlags,
        "ignored flags: \(given.joined(separator: ", ")). The nodes are child processes on this machine.")
  }
}
