package import EddyHistory
import EddyWire

/// Registers by key, or a single one. The checker gets a single one as the key `null`.
package struct RegisterAdapter: HistoryAdapter {
  /// Whether values are never taken apart into a key and a value.
  private let isSingle: Bool

  package init(isSingle: Bool = false) { self.isSingle = isSingle }

  package var functions: FunctionNames { .register }
  package var expected: String {
    isSingle
      ? "`write` with a value, `cas` with [from, to], and `read`, whose `ok` returns the value"
      : """
      `write` with [key, value], `cas` with [key, [from, to]], and `read`, whose `ok` returns [key, value]
      """
  }

  package func adapted(_ history: History, initial: InitialValues) throws(MalformedHistory) -> History {
    let hasNoKeys = Self.hasNoKeys(history)
    let isSingle = isSingle || hasNoKeys
    // The checker itself decides by the first write whether values have keys.
    if !history.hasDeletions, isSingle == hasNoKeys,
      let same = renamed(history, ifAll: isSingle ? Self.fitsWithoutKey : Self.fitsWithKey)
    {
      return same
    }
    return try map(history) { (invocation, ok, written) throws(MalformedHistory) in
      guard isSingle else { return try KeyedValue.rewrite(&invocation, &ok, isDeletion: written == "delete") }
      if invocation.function == "cas", invocation.value?.arrayElements?.count != 2 {
        throw MalformedHistory(invocation)
      }
      if invocation.function == "cas", let ok, ok.value?.description == "false" {
        throw MalformedHistory(ok, KeyedValue.reasonAgainstFalse)
      }
      if invocation.function == "write", invocation.value == nil, written != "delete" {
        throw MalformedHistory(invocation, "it has no value")
      }
      if invocation.function == "read", invocation.givenValue != nil, invocation.value != ok?.value {
        throw MalformedHistory(
          invocation,
          "a read of a single register takes no argument. For registers with keys, use --check lin-kv")
      }
      invocation.value = KeyedValue(key: .null, value: written == "delete" ? nil : invocation.value).json
      let result = KeyedValue(key: .null, value: ok?.value).json
      ok?.value = invocation.function == "read" ? result : invocation.value
    }
  }

  private static func fitsWithKey(_ operation: OperationTexts) -> Bool {
    switch operation.function {
    case "read": operation.readsKey { _ in true }
    case "cas": operation.argument?.pair?.second.pair != nil && operation.result?.isSpelled("false") != true
    default: operation.argument?.pair != nil
    }
  }

  private static func fitsWithoutKey(_ operation: OperationTexts) -> Bool {
    switch operation.function {
    case "read": !operation.hasArgument
    case "cas": operation.argument?.pair != nil && operation.result?.isSpelled("false") != true
    default: operation.argument != nil
    }
  }

  /// Whether something is written, and no value has parts.
  private static func hasNoKeys(_ history: History) -> Bool {
    let functions = FunctionNames.register.functions(ofLabelsIn: history)
    let isDeletion = history.entryLabels.map { $0.function.lowercased() == "delete" }
    var isWritten = false
    for span in history.spans {
      let label = history.outline(of: span.invocation).label
      let isPlain = history.withValue(of: span.invocation) { value in
        guard let value, !value.isNull else { return true }
        isWritten = true
        guard functions[label] == "cas" else {
          return functions[label] != "read" && !isDeletion[label] && !value.hasParts
        }
        return value.pair.map { !$0.first.hasParts && !$0.second.hasParts } ?? false
      }
      guard isPlain else { return false }
    }
    return isWritten
  }
}

/// Strings by key.
package struct StringAdapter: HistoryAdapter {
  package init() {}

  package var functions: FunctionNames { .string }
  package var expected: String {
    "`put` and `append` with [key, text], and `get`, whose `ok` returns [key, text]"
  }

  package func adapted(_ history: History, initial: InitialValues) throws(MalformedHistory) -> History {
    let same = renamed(history) { operation in
      operation.function == "get"
        ? operation.readsKey { $0.isString || $0.isNull } : operation.argument?.pair?.second.isString == true
    }
    if let same, !history.hasDeletions { return same }
    return try map(history) { (invocation, ok, written) throws(MalformedHistory) in
      try KeyedValue.rewrite(&invocation, &ok, isDeletion: written == "delete")
      guard let entry = invocation.function == "get" ? ok : invocation,
        let text = entry.value?.arrayElements?.last
      else { return }
      guard text.bytes.first == UInt8(ascii: "\"") || text == .null && entry.function != "append" else {
        throw MalformedHistory(entry, "\(text.description.shortened(to: 40)) is not a string")
      }
    }
  }
}

extension History {
  fileprivate var hasDeletions: Bool { entryLabels.contains { $0.function.lowercased() == "delete" } }
}

extension OperationTexts {
  /// Whether this is a read of `[key, null]` or of nothing, whose result is `[key, value]` with an accepted value.
  fileprivate func readsKey(_ accepts: (JSONText) -> Bool) -> Bool {
    let key = argument?.pair?.first
    guard key != nil || !hasArgument else { return false }
    guard isOK else { return true }
    guard let (returnedKey, value) = result?.pair, accepts(value) else { return false }
    return key?.bytes.elementsEqual(returnedKey.bytes) ?? true
  }
}

/// A key with its value, if it has one.
private struct KeyedValue {
  var key: RawJSON
  var value: RawJSON?

  static let reasonAgainstFalse = "a `cas` that changes nothing must have the type \"fail\""

  var json: RawJSON { RawJSON(encoding: [key, value ?? .null]) }

  init(key: RawJSON, value: RawJSON?) { (self.key, self.value) = (key, value) }

  /// Reads `[key, value]`, `[key]`, `[key, from, to]`, or an object with `key` and `value`, or `from` and `to`.
  private init?(_ json: RawJSON?, isSwap: Bool = false) {
    if let parts = json?.arrayElements, (1...(isSwap ? 3 : 2)).contains(parts.count) {
      self.init(
        key: parts[0],
        value: parts.count == 3 ? RawJSON(encoding: Array(parts[1...])) : parts.dropFirst().first)
      return
    }
    let members = json?.objectMembers ?? []
    func member(_ name: String) -> RawJSON? { members.first { $0.name == name }?.value }
    guard let key = member("key") else { return nil }
    self.init(key: key, value: member("value"))
    if isSwap, let from = member("from"), let to = member("to") { value = RawJSON(encoding: [from, to]) }
  }

  /// Gives an invocation and its `ok` the value `[key, value]`.
  static func rewrite(_ invocation: inout Operation, _ ok: inout Operation?, isDeletion: Bool)
    throws(MalformedHistory)
  {
    let (isRead, isSwap) = (["read", "get"].contains(invocation.function), invocation.function == "cas")
    var asked = KeyedValue(invocation.value, isSwap: isSwap)
    if isRead || isDeletion {
      asked = (asked?.key ?? invocation.givenValue).map { KeyedValue(key: $0, value: .null) }
    }
    guard isRead else {
      guard let asked, let value = asked.value, !isSwap || value.arrayElements?.count == 2 else {
        throw MalformedHistory(invocation)
      }
      if isSwap, let ok, ok.value?.description == "false" {
        throw MalformedHistory(ok, reasonAgainstFalse)
      }
      invocation.value = asked.json
      ok?.value = asked.json
      return
    }
    if let completion = ok {
      let got = try result(of: completion, asking: asked?.key, invokedWith: invocation.value)
      asked = KeyedValue(key: got.key, value: nil)
      ok?.value = got.json
    }
    invocation.value = asked?.json
  }

  /// What a read has returned: a key with its value, or only the value if the invocation has the key.
  private static func result(
    of ok: Operation, asking key: RawJSON?, invokedWith argument: RawJSON?
  ) throws(MalformedHistory) -> KeyedValue {
    if let got = KeyedValue(ok.value), got.value != nil {
      guard key?.means(got.key) ?? true else {
        throw MalformedHistory(ok, "its invocation has a different key")
      }
      return got
    }
    guard let key else { throw MalformedHistory(ok, "it has no key") }
    guard let value = ok.value, value != argument else {
      throw MalformedHistory(ok, "it has a key but no result")
    }
    let members = value.objectMembers
    return KeyedValue(
      key: key, value: members?.count == 1 && members?[0].name == "value" ? members?[0].value : value)
  }
}
