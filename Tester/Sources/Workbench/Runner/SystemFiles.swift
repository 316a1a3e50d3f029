import EddyEventLoop
import EddyProcess

/// The files of the host that a confined program needs: the operating system, and the compilers and runtimes of the user.
enum SystemFiles {
  private static let topDirectories: [String] = [
    "/bin", "/dev", "/etc", "/gnu", "/lib", "/lib32", "/lib64", "/libx32", "/nix", "/opt", "/proc", "/sbin",
    "/snap",
    "/sys", "/usr",
  ]
  /// People keep their own projects below these too.
  private static let projectDirectories: [String] = ["/opt/", "/usr/src/", "/usr/local/src/"]
  /// The variables with the directories of runtimes and their libraries.
  private static let runtimeVariables: [String] = [
    "CLASSPATH", "GEM_HOME", "GEM_PATH", "GOROOT", "JAVA_HOME", "LD_LIBRARY_PATH", "NODE_PATH", "PYTHONHOME",
    "PYTHONPATH", "RUBYLIB", "RUSTUP_HOME",
  ]
  /// What an installation or a version manager has beside its directory on `PATH`.
  private static let besidePrograms: [String] = [
    "bin", "conf", "include", "installs", "jmods", "lib", "lib64", "libexec", "plugins", "pyvenv.cfg",
    "registry",
    "share", "shims", "ssl", "version", "versions", "x86_64-conda-linux-gnu",
  ]
  /// Where package managers install without a variable. Relative paths are in the home directory.
  private static let installations: [String] = [
    "/var/lib/gems", "/var/lib/ghc", ".local/lib", ".local/share/mise", ".local/share/swiftly",
    ".local/share/uv/python", ".m2/repository", ".rustup", "go/pkg/mod",
  ]
  /// Root can read these.
  static let credentials: [String] = [
    "/etc/apt/auth.conf", "/etc/apt/auth.conf.d", "/etc/environment", "/etc/gitlab-runner", "/etc/gshadow",
    "/etc/gshadow-", "/etc/krb5.keytab", "/etc/shadow", "/etc/shadow-", "/etc/ssh", "/etc/ssl/private",
  ]

  static var home: String? { System.environment["HOME"].flatMap(Paths.real).flatMap { $0 == "/" ? nil : $0 } }

  /// These exist, but show none of the host's files.
  static var emptyDirectories: [String] { ["/tmp", "/var/tmp", "/run"] + [home].compactMap(\.self) }

  /// The directories of the host that are no part of the system.
  ///
  /// - Parameter own: Directories of the user, which may be among the system's.
  static func others(and own: [String]) -> [String] {
    let top: [String] = ((try? FileSystem.entries(of: "/")) ?? []).map { "/" + $0 }
    return top.filter { !topDirectories.contains($0) && FileStatus($0)?.kind != .symbolicLink }
      + (own + [home].compactMap(\.self)).filter { projectDirectories.contains(where: $0.hasPrefix) }
  }

  /// The paths of compilers and runtimes, as the variables have them. None contains the working or the home directory.
  static var runtimes: [String] {
    let environment: [String: String] = System.environment
    func paths(_ name: String) -> [String] {
      (environment[name] ?? "").split(separator: ":").map { Paths.join(".", String($0)) }.filter(\.isAbsolute)
    }
    // `~/.local/share` has the data of other programs too.
    let prefixes: [String] = paths("PATH").filter { ["bin", "shims"].contains($0.pathNames.last) }.map(
      \.parentPath
    )
    .filter { !$0.hasSuffix("/.local") && Paths.real($0 + "/") != home }
    let beside: [String] = prefixes.flatMap { (prefix: String) -> [String] in
      // Go compiles its library from source.
      Paths.isFolder("\(prefix)/pkg/tool") ? [prefix] : besidePrograms.map { "\(prefix)/\($0)" }
    }
    let installed: [String] = installations.map { Paths.join(home ?? "/", $0) }
    let personal: [String] = emptyDirectories + [Paths.real(".") ?? "/"]
    return (paths("PATH") + beside + runtimeVariables.flatMap(paths) + installed).filter {
      (path: String) -> Bool in
      guard let real = Paths.real(path), real != "/" else { return false }
      return !personal.contains { $0.path(below: real) != nil }
    }
  }
}
