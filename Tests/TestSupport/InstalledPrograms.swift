import Foundation
package import Testing

extension Trait where Self == ConditionTrait {
  /// For a test that runs a program which the README does not require.
  package static func needs(_ program: String) -> Self {
    .enabled(if: isInstalled(program), "\(program) is not installed")
  }
}

/// Whether a program is on `PATH`, or at the given path.
package func isInstalled(_ program: String) -> Bool {
  let directories = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":")
  let paths = program.contains("/") ? [program] : directories.map { "\($0)/\(program)" }
  return paths.contains(where: FileManager.default.isExecutableFile(atPath:))
}
