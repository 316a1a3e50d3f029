import CEddyVirtualProcess

/// The program that each node runs in virtual time.
package struct ProgramLaunch: Sendable {
  /// The absolute path of the executable.
  package var path: String
  /// The executables of single nodes that run another one, by number.
  package var otherPaths: [Int: String] = [:]
  /// Makes the arguments of a node; called for each start. Throws a reason for people.
  package var arguments: @Sendable (_ node: Int) throws(CannotStart) -> [String]
  /// The whole environment: each entry is `NAME=VALUE`.
  package var environment: [String]
  /// A further entry for each node, by number.
  package var ownVariable: [Int: String] = [:]

  /// A program with these arguments on each node.
  package init(
    path: String, environment: [String],
    arguments: @escaping @Sendable (_ node: Int) throws(CannotStart) -> [String]
  ) {
    self.path = path
    self.environment = environment
    self.arguments = arguments
  }

  /// Whether programs can run in virtual time on this machine: its processor must be an x86-64 one.
  package static var isSupported: Bool { eddy_trace_is_supported() }

  /// The directory for what services write: /tmp, unless only another one can hold writable layers.
  package static let layerDirectory: String = eddy_layer_directory().map { String(cString: $0) } ?? "/tmp"

  /// The error of a node that cannot be started.
  package struct CannotStart: Error, CustomStringConvertible {
    package var reason: String
    package var description: String { reason }

    package init(reason: String) { self.reason = reason }
  }
}

extension ProgramLaunch {
  /// A system call that virtual time needs, and that this machine forbids or lacks.
  package struct Obstacle: Error, CustomStringConvertible {
    private let call: String
    private let isMissing: Bool
    /// The way to run in real time instead.
    package var alternative = "'eddy test'"

    /// Nil if a start has not failed, or because of its program.
    init?(ofStart result: Int32) {
      call = String(cString: eddy_trace_failed_step())
      // ENOSYS
      isMissing = result == -38
      guard result < 0, call != "exec" else { return nil }
    }

    package var description: String {
      let cause =
        isMissing
        ? "which this kernel lacks or hides (Linux 5.6 added it)" : "which is not allowed on this machine"
      return """
        virtual time requires \(call), \(cause). In a container, use docker run --cap-add SYS_PTRACE \
        --security-opt seccomp=unconfined. Alternatively, \(alternative) runs the same program in real time \
        and does not need \(call)
        """
    }
  }

  /// Tries whether a program can be started in virtual time. Returns what prevents it; nil if nothing does.
  package static func findObstacle() -> Obstacle? { Obstacle(ofStart: eddy_trace_try()) }
}

extension ProgramLaunch {
  /// The variables that programs find their files and settings by. Others, such as those of a terminal, differ from
  /// one shell to the next, and a run would differ with them.
  private static let kept: Set<String> = [
    "PATH", "HOME", "USER", "TZ", "TZDIR", "LD_LIBRARY_PATH", "VIRTUAL_ENV", "CLASSPATH",
    "GOMAXPROCS", "GOGC",
    "GODEBUG", "GOPATH", "GOROOT",
  ]
  private static let keptPrefixes = [
    "PYTHON", "PYENV_", "CONDA_", "RUBY", "GEM_", "RBENV_", "BUNDLE_", "NODE_", "NVM_", "JAVA_",
    "JDK_", "RUST_",
    "CARGO_", "EDDY_NODE_",
  ]

  /// The language of messages and the order of texts, which many servers take from the machine's settings.
  private static let locale = "C.UTF-8"

  /// The variable that has the names of those that are given.
  static let givenNames = "EDDY_ENV"

  /// LeakSanitizer needs ptrace, so under Eddy it would fail every program that is built with AddressSanitizer.
  static func disablingLeakSanitizer(in environment: [String]) -> [String] {
    let name = "LSAN_OPTIONS="
    let options = environment.last { $0.hasPrefix(name) }.map { $0 + ":" } ?? name
    return environment.filter { !$0.hasPrefix(name) } + [options + "detect_leaks=0"]
  }

  /// The environment of the nodes: what is kept of this process's, a locale that is the same everywhere, and what is given,
  /// sorted by name.
  ///
  /// - Parameters:
  ///   - inherited: This process's variables.
  ///   - given: Entries `NAME=VALUE`, or `NAME` for this process's value.
  ///   - addedLater: The names of further variables that a wrapper must forward.
  package static func environment(inherited: [String: String], given: [String], addedLater: [String] = [])
    -> [String]
  {
    var variables = inherited.filter { name, _ in
      kept.contains(name) || keptPrefixes.contains { name.hasPrefix($0) }
    }
    variables["LANG"] = locale
    // For programs that start others: these variables are meant for all of them.
    variables[givenNames] = (given.map { String($0.prefix { $0 != "=" }) } + addedLater).joined(
      separator: " ")
    for entry in given {
      let parts = entry.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      variables[parts[0]] = parts.count == 2 ? parts[1] : inherited[parts[0]]
    }
    return variables.map { "\($0.key)=\($0.value)" }.sorted()
  }
}
