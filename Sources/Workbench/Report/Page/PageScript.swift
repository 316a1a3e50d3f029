import CEddyPage

/// The scripts that pages embed. Their sources are in `Sources/Workbench/PageScripts`.
enum PageScript {
  /// The script of a run's page.
  static let run = text(eddy_run_script())
  /// The script of the list of runs.
  static let store = text(eddy_store_script())

  private static func text(_ script: EddyScript) -> String {
    String(decoding: UnsafeBufferPointer(start: script.start, count: script.count), as: UTF8.self)
  }
}
