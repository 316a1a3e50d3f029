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
    "MFLAGS", "MAKELEVEL", "INVOCATION_ID", "JOURNAL_STREAM", "SYSTEMD_EXEC_PID", "HTTP_PROXY", "HTTPS_PROXY",
    "ALL_PROXY", "SSH_CLIENT", "SSH_CONNECTION", "SSH_TTY", "GIT_ASKPASS", "STARSHIP_SESSION_KEY",
  ]
  private static let sessionPrefixes: [String] = [
    "EDDY_", "ANTITHESIS_", "LC_", "SSH_AUTH_", "SSH_AGENT_", "SSH_ASKPASS", "SUDO_", "TERM_", "TMUX", "WT_",
    "XDG_SESSION_", "DBUS_", "WAYLAND_", "GNOME_", "KONSOLE_", "KITTY_", "VSCODE_", "WSL_", "DIRENV_",
    "SLURM_",
  ]
  /// Outside CI, variables with these prefixes are the user's own.
  private static let jobPrefixes: [String] = ["GITHUB_", "ACTIONS_", "RUNNER_", "CI_"]

  /// `NAME=VALUE`.
  private(set) var entries: [String]
  /// See ``HostCommand/shellVariables``.
  private(set) var shellVariables: [String] = []

  init(of command: SuiteCommand, _ file: ComposeFile, notes: Notes) {
    let line: String = (command.arguments + (file.crash?.words ?? [])).joined(separator: " ")
    let expanded: [String] = line.split(separator: "$").dropFirst().map {
      String(decoding: $0.trimmingPrefix("{").utf8.prefix(while: \.isInName), as: UTF8.self)
    }
    let common: [String] = file.machineEnvironment.map { $0.cut(at: "=").head }
    entries = file.machineEnvironment
    for (name, value) in file.variables.sorted(by: { $0.key < $1.key }) {
      if name == "PWD" || file.givenVariables.contains(name) { continue }
      if expanded.contains(name) {
        notes.use(name)
      } else if Self.isOfSession(name, isInCI: file.variables["CI"] != nil) {
        continue
      }
      if common.contains(name) { continue }
      entries.append("\(name)=\(value)")
      if !notes.used.contains(name) { shellVariables.append(name) }
    }
  }

  private static func isOfSession(_ name: String, isInCI: Bool) -> Bool {
    let isOfJob: Bool = isInCI && !CredentialName.isCredential(variable: name)
    let prefixes: [String] = sessionPrefixes + (isOfJob ? jobPrefixes : [])
    return sessionNames.contains(name.uppercased()) || prefixes.contains { name.hasPrefix($0) }
  }
}
