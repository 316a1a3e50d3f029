import EddyHistory

/// What a user should know about a project that is read all the same.
final class Notes {
  private var passedOver: [String] = []
  private var missing: [String] = []
  private var missingNames: Set<String> = []
  private var others: [String] = []
  /// The names of the variables that were asked for.
  private(set) var used: Set<String> = []

  func use(_ name: String) { used.insert(name) }

  func passOver(_ key: String) { passedOver.append(key) }

  /// Records a variable that is used and not set.
  func miss(_ name: String, at place: Place) {
    if missingNames.insert(name).inserted { missing.append("\(name) (\(place))") }
  }

  func add(_ sentence: String) { others.append(sentence) }

  var sentences: [String] {
    var sentences: [String] = []
    if !passedOver.isEmpty {
      let reason = passedOver.contains("restart") ? " (a killed service always comes back)" : ""
      let keys = passedOver.uniqued().sorted().map { $0 == "restart" ? $0 + reason : $0 }
      sentences.append("passed over: " + keys.joined(separator: ", "))
    }
    if !missing.isEmpty { sentences.append("not set, and so empty: \(missing.listed)") }
    return sentences + others.uniqued()
  }
}
