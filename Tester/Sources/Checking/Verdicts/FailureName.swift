/// What a failure of a self-driven test is called. Known failures and stored files have its text.
package enum FailureName {
  case assertion(title: String)
  /// The title names the service too.
  case command(title: String)
  case service(String)
  /// The place is a link, and for an answer also a call.
  case suite(SuiteCheck, place: String, isProven: Bool)

  package enum SuiteCheck: CaseIterable { case answers, recovery }

  private static let commandPrefix: String = "command "

  package var text: String {
    switch self {
    case .assertion(let title): "assertion \(title)"
    case .command(let title): Self.commandPrefix + title
    case .service(let name): "service \(name)"
    case .suite(.answers, let place, let isProven): "\(isProven ? "wrong" : "unclear")-answer \(place)"
    case .suite(.recovery, let place, let isProven): "\(isProven ? "no" : "unclear")-recovery \(place)"
    }
  }

  /// The name that a suspicion of `--suite` would have if it were proven; nil for other stored names.
  static func provenName(for text: String) -> String? {
    for check in SuiteCheck.allCases {
      let prefix: String = suite(check, place: "", isProven: false).text
      guard text.hasPrefix(prefix) else { continue }
      return suite(check, place: String(text.dropFirst(prefix.count)), isProven: true).text
    }
    return nil
  }

  /// Reads the title from a stored name; nil unless that is a command's.
  static func commandTitle(in text: String) -> String? {
    text.hasPrefix(commandPrefix) ? String(text.dropFirst(commandPrefix.count)) : nil
  }
}
