import EddyText

// Requests and replies in a few words, for sentences.

extension TCPCall {
  /// The request. Of a pipeline, only the commands with the token are listed.
  func command(with token: Token) -> String {
    switch wire {
    case .http: return "\(label.prefix { $0 != " " }) \(resource)"
    case .postgreSQL, .opaque: return label
    case .redis:
      let all: [[ArraySlice<UInt8>]] = Redis.commands(in: requestBytes)
      let texts: [String] = all.compactMap { (words: [ArraySlice<UInt8>]) -> String? in
        guard let place = words.firstIndex(where: { token.occurs(in: Array($0)) }) else { return nil }
        let name: String = words[0].printableText.uppercased()
        let rest: [String] =
          place < 2 ? [] : (place > 2 ? ["…"] : []) + [Array(words[place]).text(around: token) ?? ""]
        return ([name] + words.dropFirst().prefix(1).map(\.printableText) + rest).joined(separator: " ")
      }.uniqued()
      return texts.isEmpty
        ? [label, resource].filter { !$0.isEmpty }.joined(separator: " ") : texts.joined(separator: "; ")
    }
  }

  /// Whether what the server sends next may be a stream of its own, and no reply.
  var precedesPushes: Bool {
    effect == .setup || label.hasSuffix("SUBSCRIBE")
      || ["REPLCONF", "PSYNC", "SYNC", "MONITOR", "LISTEN"].contains(label)
  }

  /// Nil if there was no reply, or if it has no short form.
  var shortAnswer: String? {
    guard !answerBytes.isEmpty else { return nil }
    switch wire {
    case .http:
      let text: String = body.count <= 40 && body.isText ? body[...].printableText : ""
      return status.isEmpty ? nil : text.isEmpty ? status : "\(status) \(text)"
    case .postgreSQL: return status.isEmpty ? nil : status
    case .redis:
      guard commands.count == 1 else { return nil }
      if ["$-1", "*-1", "_"].contains(status) { return "nil" }
      if status.hasPrefix("$") { return body.count <= 40 ? body[...].printableText : nil }
      return status.first.map(":+-".contains) == true ? String(status.dropFirst()) : nil
    case .opaque:
      // Several writes need not be one request and its reply.
      return writes.count == 2 && answerBytes.isText ? answerBytes.prefix(200).printableText : nil
    }
  }

  /// The command with which the call selects a database or sets a parameter of the session; nil if it has none.
  var setting: String? {
    if wire == .postgreSQL { return label.hasPrefix("SET") && !isInTransaction ? label : nil }
    guard let index = commands.firstIndex(of: "SELECT") else { return nil }
    return Redis.commands(in: requestBytes)[index].map(\.printableText).joined(separator: " ")
  }
}

extension [UInt8] {
  /// The first words, which usually name a command, and those around a token; nil without the token.
  func text(around token: Token) -> String? {
    guard let range = token.range(in: self) else { return nil }
    let end: Int = Swift.min(count, range.upperBound + 12)
    let rest: String = end < count ? "…" : ""
    guard range.lowerBound > 40 else { return self[..<end].printableText + rest }
    return "\(self[..<20].printableText)…\(self[(range.lowerBound - 8)..<end].printableText)\(rest)"
  }
}

extension ArraySlice<UInt8> {
  /// The printable words, separated by spaces.
  fileprivate var printableText: String {
    String(decoding: Array(split { !(0x21..<0x7F).contains($0) }.joined(separator: [0x20])), as: UTF8.self)
  }
}
