import EddyEventLoop
import EddyProcess

/// The files of the host that a confined program needs: the operating system, and the compilers and runtimes of the user.
enum SystemFiles {
  private static let system: [String] = [
    "/bin", "/dev", "/etc", "/gnu", "/lib", "/lib32", "/lib64", "/libx32", "/nix", "/opt", "/proc", "/sbin",
    "/snap",
    "/sys", "/usr", "/var/lib/gems", "/var/lib/ghc",
  ]
  /// The variables with the directories of runtimes and their libraries.
  private static let runtimeVariables: [String] = [
    "CLASSPATH", "CONDA_PREFIX", "GEM_HOME", "GEM_PATH", "GOROOT", "JAVA_HOME", "LD_LIBRARY_PATH",
    "NODE_PATH",
    "PYENV_ROOT", "PYTHONHOME", "PYTHONPATH", "RUBYLIB", "RUSTUP_HOME", "VIRTUAL_ENV",
  ]
  /// Where version managers and package managers install without a variable, in the home directory.
  private static let installations: [String] = [
    ".local/lib", ".local/share/mise", ".local/share/swiftly", ".local/share/uv/python", ".m2/repository",
    ".rustup",
    "go/pkg/mod",
  ]
  private static let secrets: [String] = [
    "/etc/gshadow", "/etc/gshadow-", "/etc/shadow", "/etc/shadow-", "/etc/ssh", "/etc/ssl/private",
    "/etc/krb5.keytab",
    "/etc/apt/auth.conf", "/etc/apt/auth.conf.d", "/etc/environment", "/etc/gitlab-runner",
  ]
  private static var home: String? { System.environment["HOME"].flatMap(Paths.real) }

  /// These exist, but show none of the host's files.
  static var emptyDirectories: [String] {
    ["/tmp", "/var/tmp", "/run"].compactMap(Paths.real) + [home].compactMap(\.self)
  }

  static var ofResolver: [String] { Paths.real("/etc/resolv.conf").map { [$0] } ?? [] }

  /// A directory counts only if it does not contain the working directory or the home directory.
  static var directories: [String] {
    let environment: [String: String] = System.environment
    func paths(_ name: String) -> [String] {
      (environment[name] ?? "").split(separator: ":").map(String.init).filter(\.isAbsolute).compactMap(
        Paths.real)
    }
    // `~/.local` has the data of other programs too.
    let prefixes: [String] = paths("PATH").filter {
      ["bin", "shims"].contains($0.pathNames.last) && !$0.hasSuffix("/.local/bin")
    }.map(\.parentPath)
    let installed: [String] =
      home.map { home in installations.compactMap { Paths.real("\(home)/\($0)") } } ?? []
    let personal: [String] = emptyDirectories + [Paths.real(".") ?? "/"]
    return system
      + (paths("PATH") + prefixes + runtimeVariables.flatMap(paths) + installed).filter {
        (directory: String) -> Bool in
        directory != "/" && !personal.contains { $0.path(below: directory) != nil }
      }
  }

  /// The credentials inside the visible directories. If the home directory is one, so are its hidden files.
  static func credentials(beside visible: [String]) -> [String] {
    guard let home else { return secrets }
    let names: [String] = ((try? FileSystem.entries(of: home)) ?? []).filter { $0.hasPrefix(".") }
    let unused: [String] = names.map { "\(home)/\($0)" }.filter { (path: String) -> Bool in
      !visible.contains { $0.path(below: path) != nil }
    }
    return secrets + unused + ["credentials", "credentials.toml"].map { "\(home)/.cargo/\($0)" }
  }
}
