import EddyText

/// The part of a file that a finding quotes.
struct FileExcerpt {
  private static let length: Int = 50
  /// The bytes around it in which a name may announce a secret. A private key is the longest value.
  private static let context: (before: Int, after: Int) = (8_192, 1_000)
  /// A word of letters and digits that has this many characters may be random.
  private static let randomLength: Int = 10

  let bytes: [UInt8]
  let start: Int

  /// Whether a part of a path suggests secrets, as in `.env.local` and `secrets/db`.
  static func hasSecretName(_ path: String) -> Bool {
    path.split(separator: "/").contains { (name: Substring) -> Bool in
      name.split(separator: ".").contains { $0 == "env" || $0 == "envrc" } || isCredential(name)
    }
  }

  /// Eddy does not know the secrets in a file, so it cannot mask them.
  var mayHaveSecret: Bool {
    let around: String = text(from: start - Self.context.before, to: start + Self.context.after)
    let near: String = text(from: start - Self.randomLength, to: start + 2 * Self.length)
    return around.masked != around || around.contains(/PRIVATE KEY|key-data|mnemonic|\w:[^\s:@]{1,100}@/)
      || around.split { !$0.isLetter && !"_-".contains($0) }.contains(where: Self.isCredential)
      || near.split { !$0.isLetter && !$0.isNumber }.contains(where: Self.mayBeRandom)
  }

  /// Nil if the file ends before it.
  var quote: String? {
    guard bytes.count > start else { return nil }
    let rest: String = text(from: start, to: start + Self.context.after)
    let quoted: String = String(rest.prefix(Self.length)).debugDescription
    return "\(start > 0 ? "from byte \(start.grouped) " : "")\(quoted)\(rest.count > Self.length ? "…" : "")"
  }

  private func text(from first: Int, to end: Int) -> String {
    String(decoding: bytes.prefix(end).dropFirst(max(0, first)), as: UTF8.self)
  }

  private static func mayBeRandom(_ word: Substring) -> Bool {
    word.count >= randomLength && word.contains(where: \.isNumber) && word.contains(where: \.isLetter)
  }

  /// `key` alone usually names data, but `stripeKey` does not.
  private static func isCredential(_ word: Substring) -> Bool {
    let name: String = word.replacing("Key", with: "_key").uppercased()
    return !["key", "keys"].contains(word.lowercased())
      && [name, name.hasSuffix("S") ? String(name.dropLast()) : ""].contains(
        where: CredentialName.isCredential(variable:))
  }
}
