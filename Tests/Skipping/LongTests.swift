import Foundation
package import Testing

/// The directory of the optimized programs, which `make test-long` sets.
private let optimizedPrograms = ProcessInfo.processInfo.environment["EDDY_LONG_TESTS"]

/// Whether `make test-long` runs the tests. It selects those that have `.long` or `sample(…)` in their `@Test`.
package let isLongRun = optimizedPrograms != nil

extension Trait where Self == ConditionTrait {
  /// For a test that needs a real server, or more than about a second of CPU time.
  package static var long: Self { .enabled(if: isLongRun, "only for make test-long") }
}

/// The first few seeds or cases, or all of them under `make test-long`.
package func sample<Cases: Sequence>(_ cases: Cases, first count: Int = 1) -> [Cases.Element] {
  isLongRun ? Array(cases) : Array(cases.prefix(count))
}

/// The path of one of the package's executables.
package func builtProgram(_ name: String) -> String {
  if let optimizedPrograms, ["eddy", "eddy-node"].contains(name) { return "\(optimizedPrograms)/\(name)" }
  let tests = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
  return tests.deletingLastPathComponent().appending(path: name).path
}
