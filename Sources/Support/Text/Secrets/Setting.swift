/// A variable, an argument or a file that may have passwords in it. Unlike a log, it is known to hold no other text around them.
struct Setting {
  /// The clients that take a password after a short flag.
  private static let passwordFlags: [Substring: String] = [
    "curl": "-u", "redis-cli": "-a", "redis-benchmark": "-a", "valkey-cli": "-a", "mysql": "-p",
    "mysqladmin": "-p",
    "mysqldump": "-p", "mariadb": "-p", "mariadb-admin": "-p", "mariadb-dump": "-p",
  ]

  private let text: String

  init(_ text: String) { self.text = text }

  var passwords: [String] { (ofURLs + ofConnectionStrings + ofFields).uniqued() }

  /// A password may have any character but those that end the authority. A token may stand in the place of the user.
  private var ofURLs: [String] {
    let starts: [Substring] = Array(
      text.split(separator: "://", omittingEmptySubsequences: false).dropFirst())
    // The driver of Go for MySQL has no scheme.
    let others: [Substring] = text.contains("@tcp(") && starts.isEmpty ? [text[...]] : []
    return (starts + others).compactMap { (rest: Substring) -> String? in
      let authority: Substring = rest.prefix { !$0.isWhitespace && !"/\"".contains($0) }
      guard let end = authority.lastIndex(of: "@") else { return nil }
      let login: Substring = authority[..<end]
      guard let colon = login.firstIndex(of: ":") else { return login.count >= 16 ? String(login) : nil }
      return String(login[colon...].dropFirst())
    }
  }

  /// Such as `host=db password=…` and `Server=db;Pwd=…`.
  private var ofConnectionStrings: [String] {
    text.split { $0.isWhitespace || ";&?".contains($0) }.compactMap { (word: Substring) -> String? in
      let parts: [Substring] = word.split(separator: "=", maxSplits: 1)
      guard parts.count == 2, parts[0].contains(where: \.isLowercase), parts[0].allSatisfy(\.isLetter),
        parts[0] == "Pwd" || CredentialName.isCredential(field: String(parts[0]))
      else { return nil }
      return parts[1].split { "\"'".contains($0) }.first.map(String.init)
    }
  }

  /// Those of headers, parameters and JSON.
  private var ofFields: [String] {
    let bytes = [UInt8](text.utf8)
    let isJSON: Bool = text.drop(while: \.isWhitespace).hasPrefix("{")
    return bytes.withUnsafeBytes { (buffer: UnsafeRawBufferPointer) -> [String] in
      let place = CredentialPlace(buffer, isTraffic: isJSON)
      return bytes.indices.filter { bytes[$0] != UInt8(ascii: "\"") || isJSON }.compactMap(place.value).map {
        String(decoding: bytes[$0], as: UTF8.self)
      }
    }
  }

  /// The values of flags such as `--password`, and the passwords for curl and for the clients of Redis and MySQL.
  static func passwords(inFlags words: [Substring]) -> [String] {
    var clientFlag: String?
    return zip(words, words.dropFirst() + [""]).compactMap { (word: Substring, next: Substring) -> String? in
      let name: Substring = word.split(separator: "/").last ?? ""
      if let flag = passwordFlags[name] { clientFlag = flag }
      if ["&&", "||", "|", ";"].contains(word) { clientFlag = nil }
      if word == "-a", clientFlag == "-a" { return String(next) }
      if word.hasPrefix("-p"), word.count > 2, clientFlag == "-p" { return String(word.dropFirst(2)) }
      let parts: [Substring] = word.split(separator: "=", maxSplits: 1) + [next]
      guard word.hasPrefix("-"), !word.hasPrefix("--no-"), !parts[1].hasPrefix("-") else { return nil }
      if parts[0] == "-u" || parts[0] == "--user", clientFlag == "-u" {
        return parts[1].firstIndex(of: ":").map { String(parts[1][$0...].dropFirst()) }
      }
      let isSecret: Bool =
        CredentialName.isCredential(field: String(parts[0]))
        || ["--token", "--requirepass", "--masterauth"].contains(parts[0])
      return isSecret && !isPath(parts[1]) ? String(parts[1]) : nil
    }
  }

  /// Base64 may begin with a slash too.
  static func isPath(_ value: Substring) -> Bool {
    ["./", "~/"].contains(where: value.hasPrefix)
      || value.hasPrefix("/")
        && (!value.contains(where: \.isUppercase) || value.contains(".") && value.dropFirst().contains("/"))
  }

  static func unescaped(_ password: String) -> String {
    let parts: [Substring] = password.replacing("\\n", with: "\n").split(
      separator: "%", omittingEmptySubsequences: false)
    let bytes: [UInt8] = parts.dropFirst().flatMap { (part: Substring) -> [UInt8] in
      guard part.count >= 2, let byte = UInt8(part.prefix(2), radix: 16) else {
        return Array("%\(part)".utf8)
      }
      return [byte] + part.dropFirst(2).utf8
    }
    return String(decoding: parts[0].utf8 + bytes, as: UTF8.self)
  }
}
