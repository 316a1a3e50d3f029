import EddyText

/// What a user should know about a project: its problems, and what Eddy ignores or does differently.
final class Notes {
  let problems = Problems()

  /// The ignored keys of each file.
  private var ignored: [String: Set<String>] = [:]
  private var missing: [String] = []
  private var missingNames: Set<String> = []
  private var otherNotes: [Diagnostic] = []
  private var otherWarnings: [String] = []
  /// The names of the variables that were asked for.
  private(set) var used: Set<String> = []

  /// The variables of environment files, and the content of the project's secrets.
  var variables: [(name: String, value: String)] = []
  var secrets: [(name: String, value: String)] = []

  func use(_ name: String) { used.insert(name) }

  func ignore(_ key: String, at place: Place) { ignored[place.file, default: []].insert(key) }

  /// Records a variable that is used and not set.
  func miss(_ name: String, at place: Place) {
    if missingNames.insert(name).inserted { missing.append("\(name) (\(place))") }
  }

  func add(_ sentence: String, as code: Diagnostic.Code = .composeFile) {
    if !otherNotes.contains(where: { $0.text == sentence }) { otherNotes.append(.fixedNote(code, sentence)) }
  }

  /// Only for what Docker does too, or what the user has asked for. Anything that can hide a bug needs a gap.
  func warn(_ sentence: String) { otherWarnings.append(sentence) }

  var unsetVariables: [String] {
    missing.isEmpty ? [] : ["unset environment variables default to an empty string: \(missing.listed)"]
  }

  var diagnostics: [Diagnostic] {
    let keys: [Diagnostic] = ignored.sorted { $0.key < $1.key }.map {
      .fixedNote(.ignoredKeys, "\($0.key): ignored keys: \($0.value.sorted().joined(separator: ", "))")
    }
    return keys + unsetVariables.map { Diagnostic.fixedNote(.composeFile, $0) } + otherNotes
  }

  var warnings: [String] { otherWarnings.uniqued() }
}
