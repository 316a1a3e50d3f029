/// How the nodes print their states, as far as the run has shown. It tells state lines from debugging lines with the same fields.
///
/// A line with words of its own can be either: `won, role=leader term=2` or `stale term=1, my role=follower`. It is a
/// debugging line if the program reports such changes in another form.
struct StateLineStyle {
  /// A line, compared with the earlier state lines of its process.
  struct Form {
    /// The main fields of the earlier lines and of this line.
    let fields: Set<StateLine.Field>
    /// Whether the line has all of ``fields``.
    let isComplete: Bool
    /// Its words, except for the logger's prefix.
    let words: Set<String>

    var isDoubtful: Bool { !isComplete && !words.isEmpty }
  }

  /// A change of one field, by a program that logs certain fields.
  private struct Kind: Hashable {
    let field: StateLine.Field
    let role: RaftState.Role
    let fields: Set<StateLine.Field>
  }

  /// The changes that complete lines have shown, and those that complete lines without words have shown.
  private var completeKinds: Set<Kind> = []
  private var plainKinds: Set<Kind> = []
  /// The words of complete lines that changed a state.
  private var words: Set<String> = []
  /// Whether an incomplete line without words has changed a term.
  private var hasLoneTerms = false

  /// Lines can have unique words, such as the IDs of requests.
  private static let wordLimit = 1000

  /// - Parameter new: The fields after the line; nil if a value is unreadable.
  func isDebugging(_ line: StateLine, _ form: Form, from old: LoggedFields, to new: LoggedFields?) -> Bool {
    let adoption = Kind(field: .term, role: .follower, fields: form.fields)
    let hasNewWords = !form.words.isSubset(of: words)
    guard let new else {
      if form.isComplete { return hasNewWords && !plainKinds.isEmpty }
      return form.isDoubtful && !completeKinds.isEmpty
    }
    if new.state.term < old.state.term {
      if form.isComplete { return hasNewWords && plainKinds.contains(adoption) }
      return completeKinds.contains(adoption) && (form.isDoubtful || !hasLoneTerms)
    }
    guard form.isDoubtful else { return false }
    if line.role == nil { return !plainKinds.isEmpty }
    // A leader quotes the term of the message that deposes it.
    if old.state.role == .leader, new.state.role == .leader, new.state.term > old.state.term {
      return !completeKinds.isEmpty
    }
    let kinds = Self.kinds(line, form, from: old, to: new)
    return !kinds.isEmpty && plainKinds.isSuperset(of: kinds)
  }

  /// Takes a state line.
  mutating func learn(_ line: StateLine, _ form: Form, from old: LoggedFields, to new: LoggedFields) {
    guard form.isComplete else {
      if form.words.isEmpty, new.state.term != old.state.term { hasLoneTerms = true }
      return
    }
    let kinds = Self.kinds(line, form, from: old, to: new)
    completeKinds.formUnion(kinds)
    if form.words.isEmpty { plainKinds.formUnion(kinds) }
    if !kinds.isEmpty, words.count < Self.wordLimit { words.formUnion(form.words) }
  }

  private static func kinds(_ line: StateLine, _ form: Form, from old: LoggedFields, to new: LoggedFields)
    -> [Kind]
  {
    var kinds: [Kind] = []
    func add(_ field: StateLine.Field, _ role: RaftState.Role, if hasChanged: Bool) {
      if hasChanged, line[field] != nil { kinds.append(Kind(field: field, role: role, fields: form.fields)) }
    }
    let role = new.state.role
    add(.role, role, if: role != old.state.role)
    add(.term, role, if: new.state.term != old.state.term)
    add(.vote, role, if: new.state.vote != old.state.vote)
    // A candidate changes its log only by becoming a follower.
    let side: RaftState.Role = role == .leader ? .leader : .follower
    add(.log, side, if: new.state.log != old.state.log)
    add(.last, side, if: new.last != old.last)
    add(.commit, side, if: new.state.commit != old.state.commit)
    add(.snapshot, side, if: new.snapshot != old.snapshot)
    add(.state, side, if: new.state.checksum != old.state.checksum)
    return kinds
  }
}
