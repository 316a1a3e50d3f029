import EddyText

/// The part of a file that a finding quotes.
struct FileExcerpt {
  private static let length: Int = 50
  /// The bytes around it in which a name may announce a secret. A private key is the longest value.
  private static let context: (before: Int, after: Int) = (8_192, 1_000)

  let bytes: [UInt8]
  let start: Int

  /// Whether the file's name suggests secrets, as `.env.local` and `credentials` do.
  static func hasSecretName(_ path: String) -> Bool {
    let name: Substring = path.split(separator: "/").last ?? ""
    return name.split(separator: ".").contains { $0 == "env" || $0 == "envrc" } || isCredential(name)
  }

  /// Eddy does not know the secrets in a file, so it cannot mask them.
  var mayHaveSecret: Bool {
    let around: ArraySlice<UInt8> = bytes.prefix(start + Self.context.after).dropFirst(
      max(0, start - Self.context.before))
    let text: String = String(decoding: around, as: UTF8.self)
    return text.masked != text || text.contains("PRIVATE KEY")
      || text.split { !$0.isLetter && !"_-".contains($0) }.contains(where: Self.isCredential)
  }

  /// Nil if the file ends before it.
  var text: String? {
    guard bytes.count > start else { return nil }
    let rest: String = String(decoding: bytes[start...].prefix(Self.context.after), as: UTF8.self)
    let quoted: String = String(rest.prefix(Self.length)).debugDescription
    return "\(start > 0 ? "from byte \(start.grouped) " : "")\(quoted)\(rest.count > Self.length ? "…" : "")"
  }

  /// `key` alone usually names data.
  private static func isCredential(_ word: Substring) -> Bool {
    !["key", "keys"].contains(word.lowercased()) && CredentialName.isCredential(variable: String(word))
  }
}
