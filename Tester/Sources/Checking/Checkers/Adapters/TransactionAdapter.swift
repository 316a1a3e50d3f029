package import EddyHistory
import EddyWire

/// Transactions over registers or lists.
///
/// The checker knows `null` as the first value of a register. So a given initial value becomes `null`.
package struct TransactionAdapter: HistoryAdapter {
  /// The name of the micro-operation that writes: `w` or `append`.
  private let write: String

  package init(write: String) { self.write = write }

  /// What `null` becomes where the initial value is another.
  private static let missing = RawJSON(string: "no such key")

  package var functions: FunctionNames { .transaction }
  package var expected: String {
    #"`txn` with a list of ["r", key, null] and ["\#(write)", key, value], whose `ok` returns the same list with the values that were read"#
  }

  package func remark(initial: InitialValues) -> String? {
    initial.isEmpty ? nil : "Here null stands for the initial value."
  }

  package func adapted(_ history: History, initial: InitialValues) throws(MalformedHistory) -> History {
    let (isList, write) = (write == "append", write == "append" ? #""append""# as StaticString : #""w""#)
    func isStep(_ step: JSONText) -> Bool {
      guard case (let name, _, let value?)? = step.tuple else { return false }
      return name.isSpelled(#""r""#) ? !isList || value.isArray || value.isNull : name.isSpelled(write)
    }
    let same =
      initial.isEmpty
      ? renamed(history) {
        $0.argument?.forEachElement(isStep) == true && (!$0.isOK || $0.result?.forEachElement(isStep) == true)
      }
      : nil
    if let same { return same }
    return try map(history) { (invocation, ok, _) throws(MalformedHistory) in
      // A client may learn what its transaction does only as it goes.
      let source = invocation.givenValue == nil ? ok ?? invocation : invocation
      if source.givenValue == nil, history.span(at: invocation.index).outcome == .fail {
        invocation.value = RawJSON(encoding: [RawJSON]())
        return
      }
      invocation.value = try steps(of: source, hasResults: false, initial)
      if let completion = ok { ok?.value = try steps(of: completion, hasResults: true, initial) }
    }
  }

  private func steps(of entry: Operation, hasResults: Bool, _ initial: InitialValues) throws(MalformedHistory)
    -> RawJSON
  {
    guard let steps = entry.value?.arrayElements else { throw MalformedHistory(entry) }
    var rewritten: [[RawJSON]] = []
    for step in steps {
      guard let parts = step.arrayElements, (2...3).contains(parts.count), let name = parts[0].string
      else { throw MalformedHistory(entry) }
      let first = initial.value(of: parts[1]).flatMap { $0 == .null ? nil : $0 }
      func replacingInitial(_ value: RawJSON) -> RawJSON {
        guard let first else { return value }
        return value.means(first) ? .null : value == .null ? Self.missing : value
      }
      if ["r", "read"].contains(name), parts.count == 3 || !hasResults {
        let value: RawJSON = hasResults ? replacingInitial(parts[2]) : .null
        if write == "append", value != .null, value.bytes.first != UInt8(ascii: "[") {
          throw MalformedHistory(entry)
        }
        rewritten.append([RawJSON(string: "r"), parts[1], value])
      } else if name == write || name == "write" && write == "w", parts.count == 3 {
        rewritten.append([RawJSON(string: write), parts[1], replacingInitial(parts[2])])
      } else {
        throw MalformedHistory(entry)
      }
    }
    return RawJSON(encoding: rewritten)
  }
}
