/// A variable, an argument or a file that may have passwords in it. Unlike a log, it is known to hold no other text around them.
struct Setting {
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
    let hasCurl: Bool = words.contains { $0.lowercased().hasSuffix("curl") }
    return zip(words, words.dropFirst() + [""]).compactMap { (word: Substring, next: Substring) -> String? in
      clientFlag = passwordFlag(ofClient: word) ?? clientFlag
      if ["&&", "||", "|", ";"].contains(word) { clientFlag = nil }
      if word == "-a", clientFlag == "-a" { return String(next) }
      if word.hasPrefix("-p"), word.count > 2, clientFlag == "-p" { return String(word.dropFirst(2)) }
      let parts: [Substring] = word.split(separator: "=", maxSplits: 1) + [next]
      guard word.hasPrefix("-"), !word.hasPrefix("--no-"), !parts[1].hasPrefix("-") else { return nil }
      // Other programs than curl have these flags for a URL, or for a user ID and a group.
      if parts[0] == "-u" || parts[0] == "--user", !parts[1].contains("://"),
        hasCurl || !parts[1].prefix(while: { $0 != ":" }).allSatisfy(\.isNumber)
      {
        return parts[1].firstIndex(of: ":").map { String(parts[1][$0...].dropFirst()) }
      }
      let isSecret: Bool =
        CredentialName.isCredential(field: String(parts[0]))
        || ["--token", "--requirepass", "--masterauth"].contains(parts[0])
      return isSecret && !isPath(parts[1]) ? String(parts[1]) : nil
    }
  }

  private static func passwordFlag(ofClient word: Substring) -> String? {
    let name: Substring = word.split { "/(`=".contains($0) }.last ?? ""
    let parts: [Substring] = name.split(separator: "-", maxSplits: 1)
    let tools: [Substring] = ["admin", "benchmark", "check", "cli", "dump", "import"]
    guard let first = parts.first, first.allSatisfy(\.isLetter), parts.dropFirst().allSatisfy(tools.contains)
    else {
      return nil
    }
    if first.hasPrefix("mysql") || first == "mariadb" { return "-p" }
    return ["redis", "valkey"].contains(first) && parts.count == 2 ? "-a" : nil
  }

  /// The words of a line for a shell, without quotes. The word `;` stands between its commands.
  ///
  /// - Parameter splitsQuotes: Whether to take quoted text for code, as after `sh -c`, and not for one word.
  static func words(in line: String, splitsQuotes: Bool) -> [Substring] {
    var text: String = ""
    var quote: Character?
    let separators: String = line.contains("$(") ? ";\n)" : ";\n"
    for character in line.replacing("\\\n", with: " ") {
      let isDelimiter: Bool = character == quote || quote == nil && "\"'".contains(character)
      if isDelimiter { quote = quote == nil ? character : nil }
      if quote != nil, !isDelimiter, !splitsQuotes {
        text.append(character)
      } else if separators.contains(character) {
        text += quote == nil ? "\0;\0" : "\0"
      } else if !"\"'".contains(character) {
        text.append(character.isWhitespace ? "\0" : character)
      } else if !text.hasSuffix("\0-p") {
        text += "\0"
      }
    }
    return text.split(separator: "\0")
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
