/// A family of system calls at which a fault can start, as named in `--fault`.
package enum CallKind: String, CaseIterable, Sendable, BitwiseCopyable {
  case open, write, truncate, fsync, msync, rename, link, unlink, mkdir, connect, send, log, lock, exit
  /// Only the command of `eddy crash` stops at these.
  case chmod, utime

  package var isOfFile: Bool { ![.connect, .send, .log, .lock, .exit].contains(self) }
}

/// A call with the names that it concerns, such as `rename of state.new to state`, or a pattern for such calls.
package struct NamedCall: Hashable, Sendable, CustomStringConvertible {
  package let kind: CallKind
  /// Empty if there is none. In a pattern, an empty name matches all.
  package var file: String
  /// The new name of a renamed file, or the peer of a connection.
  package var target: String

  package init(_ kind: CallKind, file: String = "", target: String = "") {
    (self.kind, self.file, self.target) = (kind, file, target)
  }

  package var description: String { kind.rawValue + names }

  /// The words after the kind.
  var names: String { (file.isEmpty ? "" : " of \(file)") + (target.isEmpty ? "" : " to \(target)") }

  func matches(_ call: NamedCall) -> Bool {
    kind == call.kind && Self.matches(file, path: call.file) && Self.matches(target, path: call.target)
  }

  /// A pattern matches the last components of a path. A `*` stands for any part of one component.
  package static func matches(_ pattern: String, path: String) -> Bool {
    guard !pattern.isEmpty else { return true }
    let (wanted, found) = (pattern.utf8.split(separator: 47), path.utf8.split(separator: 47))
    guard pattern.hasPrefix("/") ? wanted.count == found.count : wanted.count <= found.count else {
      return false
    }
    return zip(wanted.reversed(), found.reversed()).allSatisfy { matches(Array($0), name: Array($1)) }
  }

  private static func matches(_ pattern: [UInt8], name: [UInt8]) -> Bool {
    let parts: [ArraySlice<UInt8>] = pattern.split(
      separator: UInt8(ascii: "*"), omittingEmptySubsequences: false)
    guard parts.count > 1, let last = parts.last else { return pattern == name }
    guard name.starts(with: parts[0]) else { return false }
    var rest: ArraySlice<UInt8> = name.dropFirst(parts[0].count)
    for part in parts.dropFirst().dropLast() where !part.isEmpty {
      guard let found = rest.firstRange(of: part) else { return false }
      rest = rest[found.upperBound...]
    }
    return rest.suffix(last.count) == last
  }
}

/// A place in a program: a call, and the call that its process has made before. As a pattern, it selects such places.
package struct CallSite: Hashable, Sendable, CustomStringConvertible {
  package enum Predecessor: Hashable, Sendable {
    /// Only in a pattern.
    case any
    /// The call is the first of its process since the setup or the test began.
    case nothing
    case call(NamedCall)
  }

  package var call: NamedCall
  package var previous: Predecessor

  package init(_ call: NamedCall, following previous: Predecessor = .any) {
    (self.call, self.previous) = (call, previous)
  }

  package var description: String { call.kind.rawValue + qualifiers }

  /// The words after the kind; empty if it matches all calls of that kind.
  var qualifiers: String {
    switch previous {
    case .any: call.names
    case .nothing: "\(call.names) following nothing"
    case .call(let other): "\(call.names) following \(other)"
    }
  }

  func matches(_ site: CallSite) -> Bool {
    guard call.matches(site.call) else { return false }
    if case .call(let wanted) = previous, case .call(let found) = site.previous {
      return wanted.matches(found)
    }
    return previous == .any || previous == site.previous
  }
}

extension CallSite {
  /// Reads and removes `[of FILE] [to NAME] [following CALL]`.
  init(_ kind: CallKind, parsing words: inout ArraySlice<String>) throws(ScriptedFault.Refusal) {
    self.init(try NamedCall(kind, parsing: &words))
    guard words.first == "following" else { return }
    let word: String = words.dropFirst().first ?? ""
    words = words.dropFirst(2)
    if let other = CallKind(rawValue: word), other.isOfFile || other == .send && !kind.isOfFile {
      previous = .call(try NamedCall(other, parsing: &words))
    } else if word == "nothing" {
      previous = .nothing
    } else {
      let calls: String = kind.isOfFile ? "a call on a file" : "a call on a file, send"
      throw .init(
        "expected \(calls) or nothing after \"following\", as in \"on fsync following write of log\"")
    }
  }
}

extension NamedCall {
  fileprivate init(_ kind: CallKind, parsing words: inout ArraySlice<String>) throws(ScriptedFault.Refusal) {
    self.init(kind)
    for (keyword, isAllowed) in [("of", kind.isOfFile), ("to", [.rename, .connect, .send].contains(kind))]
    where words.first == keyword {
      guard isAllowed else { throw .init("\(kind.rawValue) takes no \"\(keyword)\"") }
      guard let name = words.dropFirst().first else { throw .init("a name is missing after \"\(keyword)\"") }
      if keyword == "of" { file = name } else { target = name }
      words = words.dropFirst(2)
    }
  }
}
