/// A note, a warning or an error. Its text is for people, and its key is for code.
package struct Diagnostic: Equatable, Sendable {
  package enum Severity: String, Sendable { case note, warning, error }

  /// A sweep shows the diagnostics with the same key as one.
  package struct Key: Hashable, Sendable {
    package let code: Code
    /// What keeps diagnostics of one code apart, such as the name of a node. It has no counts or times.
    package let subject: [String]
  }

  package let severity: Severity
  package var key: Key
  package let text: String

  package static func note(_ code: Code, _ text: String, about subject: String...) -> Diagnostic {
    Diagnostic(severity: .note, key: Key(code: code, subject: subject), text: text)
  }

  /// A note without counts or times that depend on the seed, so that its text is its subject.
  package static func fixedNote(_ code: Code, _ text: String) -> Diagnostic { note(code, text, about: text) }

  package static func warning(_ code: Code, _ text: String, about subject: String...) -> Diagnostic {
    Diagnostic(severity: .warning, key: Key(code: code, subject: subject), text: text)
  }

  package static func error(_ code: Code, _ text: String, about subject: String...) -> Diagnostic {
    Diagnostic(severity: .error, key: Key(code: code, subject: subject), text: text)
  }

  /// Whether it is a note that healthy tests have too, and that hides no bug. If a test passes, only `--verbose` prints it.
  package var isRoutine: Bool { severity == .note && Self.routineCodes.contains(key.code) }

  private static let routineCodes: [Code] = [
    .defaultModel, .faultAdvice, .ignoredKeys, .partialRecording, .seedWithoutFaults,
    .setupNotReported,
    .testArrangement, .testTotals, .waitingClients,
  ]

  /// Such as `warning: TEXT`.
  package var line: String { label(nil) + text }

  /// Such as `warning (3 seeds): TEXT`.
  package func line(scope: String) -> String { label(scope) + text }

  /// The lines for the console, with one sentence in each.
  package var block: [String] { text.block(after: label(nil)) }

  private func label(_ scope: String?) -> String {
    guard let scope else { return "\(severity.rawValue): " }
    return "\(severity.rawValue) (\(scope)): "
  }
}

extension [Diagnostic] {
  /// One diagnostic with all the texts, whose key depends on all the keys; nil if there is none.
  package var combined: Diagnostic? {
    guard let first else { return nil }
    let others: [String] = dropFirst().flatMap { $0.key.words }
    let key = Diagnostic.Key(code: first.key.code, subject: first.key.subject + others)
    return Diagnostic(severity: first.severity, key: key, text: map(\.text).joined(separator: " "))
  }
}

extension Diagnostic.Key {
  /// The stored form: the code, followed by the subject.
  package var words: [String] { [code.rawValue] + subject }

  /// Nil if this version does not know the code.
  package init?(words: [String]) {
    guard let name = words.first, let code = Diagnostic.Code(rawValue: name) else { return nil }
    self.init(code: code, subject: Array(words.dropFirst()))
  }
}
