/// What a failure of a self-driven test is called. Known failures and stored files have its text.
package enum FailureName {
  case assertion(title: String)
  /// The title names the service too.
  case command(title: String)
  case service(String)

  private static let commandPrefix: String = "command "

  package var text: String {
    switch self {
    case .assertion(let title): "assertion \(title)"
    case .command(let title): Self.commandPrefix + title
    case .service(let name): "service \(name)"
    }
  }

  /// Reads the title from a stored name; nil unless that is a command's.
  static func commandTitle(in text: String) -> String? {
    text.hasPrefix(commandPrefix) ? String(text.dropFirst(commandPrefix.count)) : nil
  }
}
