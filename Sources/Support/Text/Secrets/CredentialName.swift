/// The names that announce a credential.
package enum CredentialName {
  /// The defaults of images and tutorials, which protect nothing.
  static let defaultPasswords: Set<String> = [
    "admin", "changeme", "example", "false", "guest", "minioadmin", "mysql", "none", "null", "password",
    "postgres",
    "rabbitmq", "redis", "root", "secret", "test", "token", "true", "user",
  ]
  /// The ends of the words that mark a variable.
  private static let endings: [String] = [
    "AUTH", "AUTHORIZATION", "COOKIE", "CREDENTIAL", "CREDENTIALS", "KEY", "KEYS", "PASS", "PASSPHRASE",
    "PASSWD",
    "PASSWORD", "PWD", "SECRET", "SECRETS", "TOKEN",
  ]
  /// These mark one only as whole words.
  private static let words: [String] = ["JWT", "PAT", "PSK", "PW", "WEBHOOK"]
  /// The last words of names such as `AUTH_HOST` and `KEY_PREFIX`.
  private static let settings: [String] =
    identities + [
      "DIR", "ENABLED", "FILE", "METHOD", "MODE", "PATH", "PORT", "PREFIX", "SOCK", "TTL", "TYPE",
    ]
  private static let identities: [String] = ["DATABASE", "DB", "HOST", "NAME", "USER", "USERNAME"]
  /// The words before the keys of data.
  private static let dataKeys: [String] = ["CACHE", "PARTITION", "PRIMARY", "PUBLIC", "ROUTING", "SORT"]
  /// The ends of headers, parameters and fields, without separators. `key` and `token` alone often name data or a lock.
  private static let fields: [String] = [
    "accesskey", "accesstoken", "apikey", "apitoken", "authorization", "authtoken", "cookie", "idtoken",
    "passwd",
    "password", "privatetoken", "refreshtoken", "secret", "secretkey", "securitytoken", "sessiontoken",
    "vaulttoken",
  ]

  private static func parts(of name: String) -> [String] {
    name.uppercased().split { !$0.isLetter }.map(String.init)
  }

  package static func isCredential(variable name: String) -> Bool {
    let parts: [String] = parts(of: name)
    guard let last = parts.last, !["PWD", "OLDPWD"].contains(name), !settings.contains(last),
      last != "URL" || parts.contains("WEBHOOK"),
      last != "KEY" || !dataKeys.contains(parts.dropLast().last ?? "")
    else { return false }
    return parts.contains { part in
      words.contains(part) || !["VALKEY", "BYPASS"].contains(part) && endings.contains(where: part.hasSuffix)
    }
  }

  /// Whether a variable has the name of a user, a host or a database.
  static func isIdentity(variable name: String) -> Bool { identities.contains(parts(of: name).last ?? "") }

  static func isCredential(field name: String) -> Bool {
    let letters: String = name.lowercased().filter(\.isLetter)
    return fields.contains(where: letters.hasSuffix) || ["auth", "jwt", "pass"].contains(letters)
  }
}
