/// The version of this package: what `eddy --version` and `eddy-node --version` print.
public enum EddyVersion {
  /// A semantic version, such as `1.2.0`.
  public static let current = "0.2.0"

  /// What `--version` prints: ``current``, and a note if the calling module was compiled without optimization.
  package static func text(isOptimized: Bool = !_isDebugAssertConfiguration()) -> String {
    isOptimized ? current : "\(current) (not optimized)"
  }
}
