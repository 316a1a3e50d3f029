import EddyTraffic

/// A call of the suite, and its counterpart in the baseline.
struct CallMatch {
  let call: SuiteCall
  /// Both are nil if the baseline has no call of this kind.
  var index: Int?
  var original: SuiteCall?
  /// False if another call of the baseline, with another answer, could be the counterpart.
  var isCertain = false

  /// Matches the nth call with the nth that has the same request, or else the same label. So polls and parallel tests
  /// shift no other calls.
  static func all(_ calls: [SuiteCall], with baseline: [SuiteCall]) -> [CallMatch] {
    func keys(_ call: SuiteCall) -> [String] { ["\(call.kind) \(call.request)", call.kind] }
    var groups: [String: [Int]] = [:]
    var shapes: [String: Set<Int>] = [:]
    for (index, call) in baseline.enumerated() {
      for key in keys(call) {
        groups[key, default: []].append(index)
        shapes[key, default: []].insert(call.shape)
      }
    }
    var counts: [String: Int] = [:]
    var isInStep = true
    var matches: [CallMatch] = []
    for (position, call) in calls.enumerated() {
      var match = CallMatch(call: call)
      for key in keys(call) {
        let earlier: Int = counts.next(key)
        guard match.index == nil, let group = groups[key] else { continue }
        let index: Int = group[min(earlier, group.count - 1)]
        match.index = index
        match.original = baseline[index]
        match.isCertain = (isInStep && index == position) || shapes[key]?.count == 1
      }
      if match.index != position { isInStep = false }
      matches.append(match)
    }
    return matches
  }

  var hasNewError: Bool { call.error != nil && call.error != original?.error }
  var hasNewStatus: Bool { original != nil && call.status != original?.status }
  /// The status of an opaque answer shows only in its length, and that of a database is part of its content.
  var mayHaveNewStatus: Bool {
    hasNewError || (call.wire == .opaque ? hasNewShape : call.wire == .http && hasNewStatus)
  }
  var hasNewShape: Bool { call.shape != original?.shape }

  /// Whether the answer has a word of an error that its counterpart lacks.
  var namesNewError: Bool {
    guard let original, hasNewShape else { return false }
    let (text, usual): (String, String) = (
      Self.withoutEmptyErrors(call.answerText), Self.withoutEmptyErrors(original.answerText)
    )
    let words: [String] = ["error", "fail", "exception", "unavailable", #""ok":false"#, #""success":false"#]
    return words.contains { text.contains($0) && !usual.contains($0) }
  }

  /// A field such as `"error":null` or `"failed":0` says that nothing went wrong.
  private static func withoutEmptyErrors(_ text: String) -> String {
    let fields: [Substring] = text.split { ",{}".contains($0) }
    return fields.filter { (field: Substring) -> Bool in
      let isEmpty: Bool = [":null", ":[]", ":0", ":false", #":"""#].contains(where: field.hasSuffix)
      return !isEmpty || ["\"ok\"", "\"success\""].contains(where: field.hasPrefix)
    }.joined(separator: ",")
  }

  /// Whether it is a subscription that gets nothing after this time, unlike its counterpart.
  ///
  /// HTTP is left out, because a closed WebSocket tells the suite of the fault but is no error of the call.
  func fallsSilent(at time: Int) -> Bool {
    guard let original, call.wire != .http else { return false }
    return call.end < time && original.end >= time
  }
}

extension SuiteCall {
  /// In lowercase and without spaces.
  fileprivate var answerText: String {
    String(decoding: (headers + body).filter { $0 != UInt8(ascii: " ") }, as: UTF8.self).lowercased()
  }
}

extension [CallMatch] {
  /// The first of the answers that differ most from the baseline's; nil if all are the same.
  var witness: CallMatch? {
    let changed: [CallMatch] = filter { $0.call.effect != .setup && $0.call.answer != $0.original?.answer }
    if let match = changed.first(where: { $0.hasNewStatus }) { return match }
    if let match = changed.first(where: { $0.call.pattern != $0.original?.pattern }) { return match }
    return changed.first(where: { $0.hasNewShape }) ?? changed.first
  }
}
