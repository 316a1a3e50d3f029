import EddyServices
import EddyText

/// The variables of the user's shell that a command on the host gets.
///
/// A suite that lacks a variable such as `DATABASE_URL` may skip its tests and pass, so the default is to inherit.
struct HostEnvironment {
  /// These differ from one terminal or CI job to the next, or lead to something that the simulation cannot reach.
  private static let sessionNames: Set<String> = [
    "_", "PWD", "OLDPWD", "SHLVL", "HOSTNAME", "TERM", "COLORTERM", "COLUMNS", "LINES", "LS_COLORS", "PS1",
    "DISPLAY", "XAUTHORITY", "WINDOWID", "STY", "GPG_TTY", "LANGUAGE", "TMPDIR", "LD_PRELOAD", "MAKEFLAGS",
    "MFLAGS",
    "MAKELEVEL", "INVOCATION_ID", "JOURNAL_STREAM", "SYSTEMD_EXEC_PID", "HTTP_PROXY", "HTTPS_PROXY",
    "ALL_PROXY",
  ]
  private static let sessionPrefixes: [String] = [
    "EDDY_", "ANTITHESIS_", "LC_", "SSH_", "SUDO_", "TERM_", "TMUX", "XDG_SESSION_", "DBUS_", "WAYLAND_",
    "GNOME_",
    "KONSOLE_", "KITTY_", "VSCODE_", "WSL_", "WT_", "DIRENV_", "GITHUB_", "ACTIONS_", "RUNNER_", "CI_",
    "SLURM_",
  ]
  /// The ends of the words that mark a credential. A test that prints its environment would put it into a stored run.
  private static let credentialWords: [String] = [
    "TOKEN", "SECRET", "PASSWORD", "PASSWD", "PASSPHRASE", "PASS", "PWD", "KEY", "CREDENTIALS", "AUTH",
  ]

  /// `NAME=VALUE`.
  private(set) var entries: [String]
  /// See ``HostCommand/shellVariables``.
  private(set) var shellVariables: [String] = []

  init(of command: SuiteCommand, _ file: ComposeFile, services: [ServiceDefinition], notes: Notes) {
    let line: String = command.arguments.joined(separator: " ")
    let expanded: [String] = line.split(separator: "$").dropFirst().map {
      String(decoding: $0.trimmingPrefix("{").utf8.prefix(while: \.isInName), as: UTF8.self)
    }
    // The password of the project's own database is no secret from its tests.
    let known: [String] = services.flatMap(\.program.environment).filter {
      !file.machineEnvironment.contains($0)
    }
    .compactMap { $0.cut(at: "=").tail }
    let common: [String] = file.machineEnvironment.map { $0.cut(at: "=").head }
    entries = file.machineEnvironment
    var withheld: [String] = []
    for (name, value) in file.variables.sorted(by: { $0.key < $1.key }) {
      if name == "PWD" || file.givenVariables.contains(name) { continue }
      if expanded.contains(name) {
        notes.use(name)
      } else if Self.isOfSession(name) {
        continue
      } else if Self.isCredential(name), !notes.used.contains(name), !known.contains(value) {
        withheld.append(name)
        entries.removeAll { $0.hasPrefix(name + "=") }
        continue
      }
      if common.contains(name) { continue }
      entries.append("\(name)=\(value)")
      if !notes.used.contains(name) { shellVariables.append(name) }
    }
    guard !withheld.isEmpty else { return }
    notes.add(
      "the command does not get these variables, which look like credentials: \(withheld.listed). To pass one, add --env NAME",
      as: .testArrangement)
  }

  private static func isOfSession(_ name: String) -> Bool {
    sessionNames.contains(name.uppercased()) || sessionPrefixes.contains { name.hasPrefix($0) }
  }

  private static func isCredential(_ name: String) -> Bool {
    name.uppercased().split(separator: "_").contains { word in
      word != "VALKEY" && credentialWords.contains { word.hasSuffix($0) }
    }
  }
}
