/// The version of this package: what `eddy --version` and `eddy-node --version` print.
package enum EddyVersion {
  /// A semantic version, such as `1.2.0`. Between releases, it is the next release's version followed by `-dev`.
  package static let current = "0.7.0"

  /// What `--version` prints: ``current``, and a note if the program is not optimized.
  ///
  /// - Parameter isOptimized: `!_isDebugAssertConfiguration()` in the caller's module. A default value would be compiled into
  ///   this module.
  package static func text(isOptimized: Bool) -> String {
    isOptimized ? current : "\(current) (not optimized)"
  }
}
