extension TestOptions {
  /// Advice to change the flags of a run; empty if the command that the user has typed does not accept them.
  package func advice(onFlags text: String) -> String { hasFixedFlags ? "" : text }
}
