import Foundation
package import Testing

private let environment = ProcessInfo.processInfo.environment

/// The directory of the optimized programs, which `make test-long` sets.
package let optimizedPrograms = environment["EDDY_LONG_TESTS"]

/// The variables that set the length of a campaign.
private let campaigns = [
  "EDDY_ACCOUNTS", "EDDY_CAMPAIGN", "EDDY_COMPOSE_PROJECTS", "EDDY_EXAMPLE_SEEDS", "EDDY_SABOTAGE_ROUNDS",
  "EDDY_VERDICTS",
]

/// Whether only the short tests are wanted. `make test` says so, because it uses filters to split the work.
private let isShortRun = environment["EDDY_SHORT_TESTS"] != nil

private let hasFilter = CommandLine.arguments.contains { $0.hasPrefix("--filter") }

/// Whether long tests run too, and sampled tests with all their cases.
package let isLongRun =
  (!isShortRun && (optimizedPrograms != nil || hasFilter)) || campaigns.contains { environment[$0] != nil }

extension Trait where Self == ConditionTrait {
  /// For a test that needs a real server, or more than about a second of CPU time.
  package static var long: Self { .enabled(if: isLongRun, "only for make test-long") }
}

/// Whether this test program has run the first cases already, under `make test`. CI says so.
private let hasRunSamples =
  environment["EDDY_AFTER_SHORT_TESTS"] != nil && environment["EDDY_TEST_BUILD"] != nil

/// The first few seeds or cases, or all of them under `make test-long`.
package func sample<Cases: Sequence>(_ cases: Cases, first count: Int = 1) -> [Cases.Element] {
  guard isLongRun else { return Array(cases.prefix(count)) }
  let all = Array(cases)
  return hasRunSamples && all.count > count ? Array(all[count...]) : all
}

/// The path of one of the package's executables.
package func builtProgram(_ name: String) -> String {
  if let optimizedPrograms, ["eddy", "eddy-node"].contains(name) { return "\(optimizedPrograms)/\(name)" }
  let tests = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
  return tests.deletingLastPathComponent().appending(path: name).path
}
