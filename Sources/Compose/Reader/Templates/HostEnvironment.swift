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
  /// The ends of the words that mark a credential. A test that prints its environment would put it into a stored run.
  private static let credentialWords: [String] = [
    "TOKEN", "SECRET", "PASSWORD", "PASSWD", "PASSPHRASE", "PASS", "PWD", "KEY", "CREDENTIALS", "AUTH",
  ]
  /// The last words of names such as `AUTH_URL` and `KEY_PREFIX`, which are no credentials.
  private static let settingWords: [String] = [
    "URL", "HOST", "PORT", "FILE", "PATH", "PREFIX", "ENABLED", "TTL",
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
      } else if Self.isOfSession(name, isInCI: file.variables["CI"] != nil) {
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
    notes.warn(
      "the command does not get these variables, which look like credentials: \(withheld.joined(separator: ", ")). "
        + "If a test needs one, add --env NAME.")
  }

  private static func isOfSession(_ name: String, isInCI: Bool) -> Bool {
    let prefixes: [String] = sessionPrefixes + (isInCI ? jobPrefixes : [])
    return sessionNames.contains(name.uppercased()) || prefixes.contains { name.hasPrefix($0) }
  }

  private static func isCredential(_ name: String) -> Bool {
    let words: [String] = name.uppercased().split(separator: "_").map(String.init)
    if let last = words.last, settingWords.contains(last) { return false }
    return words.contains { word in
      !["VALKEY", "BYPASS"].contains(word) && credentialWords.contains { word.hasSuffix($0) }
    }
  }
}
