import EddyEventLoop
import EddyProcess

/// Chooses the default of `--store`.
package enum ResultsDirectory {
  static let fallback: String = ".eddy"
  package static let standard: String = name(in: ".")

  /// `store`, unless that belongs to the project. It stays in use if it already has results.
  package static func name(in directory: String) -> String {
    let store: String = "\(directory)/store"
    if Paths.real("\(store)/latest/node-logs") != nil || Paths.real(RunName.latestSweep(in: store)) != nil {
      return "store"
    }
    let found = FileSystem.files(below: store, limit: 200_000, skips: GeneratedFiles.isDirectory)
    // A text file may be a script's log. It still counts as input, in case it is not.
    let isTaken: Bool = found.files.contains {
      !$0.path.hasSuffix(".txt") && !GeneratedFiles.belongsWithResults($0.path)
    }
    return isTaken && StoreIndex.runs(in: store).isEmpty ? fallback : "store"
  }

  /// Gives an existing `.eddy` its `.gitignore`. Leaves any other directory alone.
  package static func hideFromGit(_ store: String) {
    guard store.pathNames.last == fallback, Paths.real("\(store)/.gitignore") == nil else { return }
    try? FileSystem.replace("\(store)/.gitignore", with: "*\n", isSynchronized: false)
  }
}
