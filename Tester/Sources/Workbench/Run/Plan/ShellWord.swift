import EddyText

extension String {
  /// The string as one word of a shell command, quoted if necessary. A variable stands for each secret.
  public var shellQuoted: String {
    let bytes = [UInt8](utf8)
    var (word, start): (String, Int) = ("", 0)
    for match in bytes.withUnsafeBytes({ Secrets.known.matches(in: $0, .command) }) {
      word += String(decoding: bytes[start..<match.range.lowerBound], as: UTF8.self).quotedWithControls
      word += "\"\(match.mask)\""
      start = match.range.upperBound
    }
    return isEmpty ? "''" : word + String(decoding: bytes[start...], as: UTF8.self).quotedWithControls
  }

  /// A terminal or a page would not show control characters, so `printf` makes them. It cannot make a newline.
  private var quotedWithControls: String {
    var (word, plain): (String, String) = ("", "")
    for scalar in unicodeScalars {
      guard scalar.properties.generalCategory == .control && scalar != "\n" || scalar.changesDirection else {
        plain.unicodeScalars.append(scalar)
        continue
      }
      let escapes: [String] = scalar.utf8.map { "\\" + String(0o1000 + Int($0), radix: 8).dropFirst() }
      word += plain.quotedLiterally + "\"$(printf '\(escapes.joined())')\""
      plain = ""
    }
    return word + plain.quotedLiterally
  }

  private var quotedLiterally: String {
    let isPlain = unicodeScalars.allSatisfy { scalar in
      switch scalar {
      case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".", "/", ":", "=", ",", "+", "@", "%": true
      default: false
      }
    }
    let parts: [String] = unicodeScalars.split(separator: "'", omittingEmptySubsequences: false).map {
      String($0)
    }
    return isPlain ? self : "'" + parts.joined(separator: #"'\''"#) + "'"
  }
}
