import ArgumentParser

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

  /// The names of those that are given.
  var names: [String] {
    let flags: [(name: String, isGiven: Bool)] = [
      ("--no-ssh", noSSH), ("--username", username != nil), ("--password", password != nil),
      ("--ssh-private-key", sshPrivateKey != nil), ("--strict-host-key-checking", strictHostKeyChecking),
      ("--leave-db-running", leaveDBRunning), ("--logging-json", loggingJSON),
    ]
    return flags.filter(\.isGiven).map(\.name)
  }
}
