/// The names that announce a credential.
package enum CredentialName {
  /// The defaults of images and tutorials, which protect nothing.
  static let defaultPasswords: Set<String> = [
    "admin", "changeme", "example", "false", "guest", "minioadmin", "mysql", "none", "null", "password",
    "postgres",
    "rabbitmq", "redis", "root", "secret", "test", "token", "true", "user",
  ]
  /// The ends of the words that mark a variable, wherever they stand.
  private static let endings: [String] = [
    "ACCESSKEY", "APIKEY", "CREDENTIAL", "CREDENTIALS", "PASSPHRASE", "PASSWD", "PASSWORD", "PRIVATEKEY",
    "SECRET",
    "SECRETKEY", "SECRETS", "TOKEN", "WEBHOOK",
  ]
  /// These mark one only as its last word, unlike in `AUTH_SERVICE` or `KEY_COLUMN`.
  private static let lastWords: [String] = [
    "AUTH", "AUTHORIZATION", "COOKIE", "JWT", "KEY", "KEYS", "PASS", "PAT", "PSK", "PW", "PWD", "SALT",
  ]
  /// The last words of names such as `TOKEN_HOST` and `SECRET_PREFIX`.
  private static let settings: [String] = [
    "ADDR", "ADDRESS", "ALGORITHM", "DIR", "ENABLED", "ENDPOINT", "FILE", "HEADER", "HOST", "METHOD", "MODE",
    "NAME",
    "PATH", "PORT", "PREFIX", "SERVICE", "TTL", "TYPE", "URI", "URL",
  ]
  private static let identities: [String] = ["DATABASE", "DB", "HOST", "NAME", "USER", "USERNAME"]
  /// The words before the keys of data.
  private static let dataKeys: [String] = ["CACHE", "PARTITION", "PRIMARY", "PUBLIC", "ROUTING", "SORT"]
  /// The ends of headers, parameters and fields, without separators. `key` and `token` alone often name data or a lock.
  private static let fields: [String] = [
    "accesskey", "accesstoken", "apikey", "apitoken", "authorization", "authtoken", "cookie", "idtoken",
    "passwd",
    "password", "privatekey", "privatetoken", "refreshtoken", "secret", "secretkey", "securitytoken",
    "sessiontoken",
    "vaulttoken",
  ]

  private static func parts(of name: String) -> [String] {
    name.uppercased().split { !$0.isLetter }.map(String.init)
  }

  package static func isCredential(variable name: String) -> Bool {
    let parts: [String] = parts(of: name)
    guard let last = parts.last, name != "PWD",
      !settings.contains(last) || last == "URL" && parts.contains("WEBHOOK")
    else { return false }
    let pairs: [String] = zip(parts, parts.dropFirst()).filter { $1 == "KEY" }.map { $0 + $1 }
    if (parts + pairs).contains(where: { endings.contains(where: $0.hasSuffix) }) { return true }
    // Such as `PGPASS`, `DBPWD` and `REDISCLI_AUTH`.
    let isJoined: Bool =
      ["PASS", "PWD"].contains(where: last.hasSuffix) && !["BYPASS", "COMPASS", "OLDPWD"].contains(last)
    return isJoined
      || lastWords.contains(last) && !(last == "KEY" && dataKeys.contains(parts.dropLast().last ?? ""))
  }

  /// Whether a variable has the name of a user, a host or a database.
  static func isIdentity(variable name: String) -> Bool { identities.contains(parts(of: name).last ?? "") }

  static func isCredential(field name: String) -> Bool {
    let letters: String = name.lowercased().filter(\.isLetter)
    return fields.contains(where: letters.hasSuffix) || ["auth", "jwt", "pass"].contains(letters)
  }
}
