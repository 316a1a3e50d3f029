import EddyText
import EddyTraffic

extension CallMatch {
  /// The call and both answers, such as `GET /a got HTTP 404 instead of HTTP 200 milk`.
  var words: String {
    guard let original, hasNewError || call.answer != original.answer else {
      return "\(call.fullWords) got \(call.answerWords)"
    }
    var (own, other): (String, String) = (call.bodyText, original.bodyText)
    if hasNewShape, !hasNewStatus, call.body.withoutIDs == original.body.withoutIDs {
      (own, other) = (call.headers(notIn: original), original.headers(notIn: call))
    } else if hasNewShape, max(own.count, other.count) > SuiteCall.quoteLimit {
      // Otherwise the quotes would show the first ID.
      (own, other) = (own.utf8.withoutIDs.quotable, other.utf8.withoutIDs.quotable)
    }
    var (this, that): (SuiteCall, SuiteCall) = (call, original)
    // Some servers close the connection after each answer.
    if call.error == original.error, call.hasReply, call.wire != .postgreSQL {
      (this.error, that.error) = (nil, nil)
    }
    let (new, old): (String, String) = (
      this.answerWords(own, beside: other), that.answerWords(other, beside: own)
    )
    return "\(call.fullWords) got \(new)"
      + (new == old ? ", which differs from the run without faults" : " instead of \(old)")
  }
}

extension SuiteCall {
  fileprivate static let quoteLimit: Int = 60

  /// The request in a sentence.
  var words: String {
    let name: String = statement?.label ?? label
    return ["tcp", "TLS", "connect", "handshake"].contains(name) ? "a \(name) request" : name
  }

  /// The commands of a request to Redis with their keys; nil for other protocols.
  var keyedWords: String? {
    let all: [String] = keyedCommands.prefix(12).map { $0.visible(limit: 120) }
    let rest: [String] =
      keyedCommands.count > all.count ? ["and \(keyedCommands.count - all.count) more"] : []
    return all.isEmpty ? nil : (all + rest).joined(separator: "; ")
  }

  /// The same with the other commands of a pipeline, or with what a commit makes last.
  var fullWords: String {
    guard commands.count > 1 else {
      let isCommit: Bool =
        statement.map { $0.label != $0.subject } ?? (effect == .change && isToDatabase && subject != label)
      return isCommit ? "\(words) (after \(mainCall))" : words
    }
    let names: [String] = commands.filter { $0 != "MULTI" && $0 != "EXEC" }.uniqued().map {
      $0.visible(limit: 30)
    }
    return "a pipeline of \(names.enumerated(limit: 8))"
  }

  var answerWords: String { answerWords(bodyText, beside: nil) }

  fileprivate var bodyText: String { body.quotable }

  fileprivate func answerWords(_ text: String, beside other: String?) -> String {
    if let error, error != status, status.isEmpty || wire != .redis { return error }
    if status.isEmpty, text.isEmpty { return wire == .opaque ? shape.counted("byte") : "a reply" }
    // Such a status is only a length.
    if status.isEmpty || wire == .redis && status.hasPrefix("$"), !text.isEmpty {
      return "\"\(text.visible(limit: Self.quoteLimit, beside: other))\""
    }
    return text.isEmpty ? status : "\(status) \(text.visible(limit: Self.quoteLimit, beside: other))"
  }

  fileprivate func headers(notIn other: SuiteCall) -> String {
    let common: [[UInt8]] = other.headers.split(separator: 0x0A).map(\.withoutIDs)
    let lines: [ArraySlice<UInt8>] = headers.split(separator: 0x0A).filter { !common.contains($0.withoutIDs) }
    return Array(lines.joined(separator: ", ".utf8)).quotable
  }
}

extension [UInt8] {
  /// The text on one line, or the length of binary data.
  fileprivate var quotable: String {
    guard let text = String(validating: self, as: UTF8.self) else { return "(\(count.counted("byte")))" }
    return text.prefix(100_000).split(whereSeparator: \.isWhitespace).joined(separator: " ")
  }
}
