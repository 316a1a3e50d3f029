import Foundation
package import Testing

private let environment = ProcessInfo.processInfo.environment

extension Trait where Self == ConditionTrait {
  /// For the suites named `Long`, which `make test-long` selects by that name. `EDDY_TESTS=all` only compiles them.
  package static var long: Self {
    .enabled(if: environment["EDDY_LONG_TESTS"] != nil, "long tests need make test-long or EDDY_LONG_TESTS=1")
  }

  /// For a test of the daemon that is short only if the daemon is optimized, as in `make test`.
  package static var slowInDebugBuilds: Self {
    #if DEBUG
      long
    #else
      .enabled(if: true)
    #endif
  }
}

/// The directory of the optimized programs, which `make test-long` sets.
package let optimizedPrograms = environment["EDDY_OPTIMIZED_PROGRAMS"]

/// The path of one of the package's executables.
package func builtProgram(_ name: String) -> String {
  if let optimizedPrograms, ["eddy", "eddy-node"].contains(name) { return "\(optimizedPrograms)/\(name)" }
  let tests = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
  return tests.deletingLastPathComponent().appending(path: name).path
}
