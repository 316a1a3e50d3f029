import EddyHistory
import EddyVerdicts
import EddyWire

/// The parts of lock operations' values that the checker did not use, and what they mean for the verdict.
///
/// A field such as `lock_id` or `fencing_token` may be the user's name for a part that the checker needs. Ignoring
/// that field would merge different locks, or skip the comparison of tokens.
struct UnusedLockFields {
  private struct Suspect {
    let words: String
    let call: Call
    /// The field that the checker would have used.
    let part: String
  }

  /// How the first few are called in a sentence.
  private var names: [String] = []
  /// The first field that may hide an anomaly, and the first field that may cause a false alarm.
  private var mayHide: Suspect?
  private var mayMislead: Suspect?

  mutating func add(_ value: LockValue, of call: Call, isLease: Bool) {
    for field in value.unused where field.value != .null {
      if field.name == nil, call.function != "acquire" { continue }
      let words =
        field.name.map { "the field \(RawJSON(string: $0).excerpt)" } ?? "a result that is not an integer"
      if names.count < 8, !names.contains(words) { names.append(words) }
      guard let part = Self.missingPart(like: field, in: value, of: call, isLease: isLease) else { continue }
      let suspect = Suspect(words: words, call: call, part: part)
      if part != "token" { mayMislead = mayMislead ?? suspect }
      mayHide = mayHide ?? suspect
    }
  }

  /// The part that the value lacks and that an unused field may stand for; nil if there is none.
  private static func missingPart(
    like field: LockValue.Unused, in value: LockValue, of call: Call, isLease: Bool
  ) -> String? {
    let name = field.name?.lowercased() ?? ""
    func mentions(_ words: String...) -> Bool { words.contains { name.contains($0) } }
    let isNumber = Double(field.value.string ?? field.value.description) != nil
    if value.owner == nil, mentions("owner", "holder", "client", "session", "worker") { return "owner" }
    if mentions("ttl", "duration", "expir", "timeout", "lease"), isNumber {
      return isLease && value.duration == nil ? "duration" : nil
    }
    let isOnlyInResult =
      field.isInResult && !value.unused.contains { !$0.isInResult && $0.name == field.name }
    if call.function == "acquire", value.token == nil, mentions("token", "fenc") || isNumber && isOnlyInResult
    {
      return "token"
    }
    return value.lock == nil && !field.isInResult ? "lock" : nil
  }

  /// The result, or an unknown verdict if an unused field could change it.
  func applied(to result: CheckResult) -> CheckResult {
    if let suspect = result.validity == .invalid ? mayMislead : mayHide {
      let reason =
        "the \(suspect.call.sentence) has \(suspect.words), which the checker does not understand. "
        + "If that specifies the \(suspect.part), record it in the field \"\(suspect.part)\"\(suspect.part == "token" ? " as an integer" : ""). Otherwise, leave it out."
      return CheckResult(.unknown, details: result.details, reason: reason)
    }
    guard !names.isEmpty else { return result }
    var result = result
    let sentence = "The checker ignored \(names.enumerated(limit: 6)) in the values of operations."
    let note = Diagnostic.note(.ignoredFields, sentence, about: names.enumerated(limit: 6))
    result.note = [result.note, note].compactMap { $0 }.combined
    result.anomalies = result.anomalies.map { $0.remarking(sentence) }
    return result
  }
}
