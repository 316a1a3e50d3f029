/// Whether the operations on one string can be ordered.
enum StringVerdict: Equatable {
  case linearizable
  case impossible
  case undecided

  /// The work after which a search gives up: some seconds, and less than a gigabyte of memory.
  static let workLimit = 100_000_000

  /// Judges some of a trace's operations. Other gets do not count; other writes may take effect at any time, or never.
  ///
  /// - Parameter work: Grows by the work that was done.
  init(_ members: [Int], of trace: StringTrace, limit: Int, work: inout Int) {
    let plain = Self.plain(members, of: trace)
    work += members.count
    guard StringEpochs.areLinearizable(plain, of: trace) else {
      self = .impossible
      return
    }
    guard plain.count < members.count else {
      self = .linearizable
      return
    }
    // A short search finds most linearizations, and a relaxed one most contradictions.
    self = .undecided
    for (countsUses, limit) in [(true, limit / 50), (false, limit / 2), (true, limit / 2)]
    where self == .undecided {
      var search = StringSearch(members, of: trace, countsUses: countsUses)
      if let hasOrder = search.run(limit: limit), countsUses || !hasOrder {
        self = hasOrder ? .linearizable : .impossible
      }
      work += search.work
    }
  }

  init(_ trace: StringTrace, limit: Int = workLimit) {
    var work = 0
    self.init(Array(trace.operations.indices.dropFirst()), of: trace, limit: limit, work: &work)
  }

  /// The members without the gets whose results can be made in several ways.
  private static func plain(_ members: [Int], of trace: StringTrace) -> [Int] {
    members.filter { trace.operations[$0].function != .get || trace.isPlain($0) }
  }

  /// Few operations of an impossible trace that have no legal order, whenever the other writes took effect; ascending.
  /// None of them can be left out, unless it is too much work to find that out.
  static func proof(of trace: StringTrace, limit: Int) -> [Int] {
    let all = Array(trace.operations.indices.dropFirst())
    if let unmade = all.first(where: { trace.numbers[$0] < 0 }) { return [unmade] }
    var members = plain(all, of: trace)
    if StringEpochs.areLinearizable(members, of: trace) { members = all }
    var work = 0
    // Halves, quarters, … single operations are taken away, the latest first.
    for size in sequence(first: max(1, members.count / 2), next: { $0 > 1 ? $0 / 2 : nil }) {
      var end = members.count
      while end > 0, work < limit {
        let start = max(0, end - size)
        let rest = Array(members[..<start] + members[end...])
        if StringVerdict(rest, of: trace, limit: limit / 50, work: &work) == .impossible { members = rest }
        end = start
      }
    }
    return members
  }
}
