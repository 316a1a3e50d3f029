/// A statement of the search, or its negation: that one vertex precedes another, or that a read saw a certain writer.
struct Literal: Equatable {
  fileprivate let code: Int32

  fileprivate var variable: Int { Int(code &>> 1) }
  fileprivate var isNegative: Bool { code & 1 == 1 }

  var negated: Literal { Literal(code: code ^ 1) }
}

/// Changes an ``IncrementalOrder`` so that it satisfies one clause after the other, each a list of alternatives.
///
/// It guesses, and if a guess closes a cycle, it learns a clause that excludes the cause and goes back, as SAT solvers do
/// (Marques-Silva and Sakallah, "GRASP: a search algorithm for propositional satisfiability", 1999). Going back removes
/// edges, but keeps the order.
struct ClauseSolver {
  typealias Clause = [Literal]

  private struct Variable {
    /// What precedes what if it is true; nil if it says what a read saw.
    let edge: (source: Int, target: Int)?
    var value: Bool?
    /// The number of guesses at the time at which it got its value.
    var level: Int = 0
    /// The false literals that imply its value.
    var reason: Clause = []
    /// Whether its value rests on no guess.
    var isCertain: Bool = false
    /// Whether the order has its edge. Otherwise a path implies that.
    var isLinked: Bool = false
  }

  private static let suspectLimit: Int = 1 << 16

  var order: IncrementalOrder
  /// The vertices of the last cycles.
  private(set) var suspects: [Int] = []
  private var variables: [Variable] = []
  private var numbers: [Int: Int32] = [:]
  /// The learned clauses, and by literal those that begin with it or have it second.
  private var clauses: [Clause] = []
  private var watchers: [[Int]] = []
  /// The true literals in their order, the indices of the guesses among them, and the number that has been propagated.
  private var trail: [Literal] = []
  private var guesses: [Int] = []
  private var propagated: Int = 0
  private var ownWork: Int = 0

  /// The steps taken so far.
  var work: Int { ownWork + order.work }

  init(_ order: IncrementalOrder) { self.order = order }

  mutating func literal(_ source: Int, before target: Int) -> Literal {
    guard source < target else { return literal(target, before: source).negated }
    return literal(named: source << 32 | target, edge: (source, target))
  }

  mutating func literal(read: Int, saw writer: Int) -> Literal {
    literal(named: ~(read << 32 | (writer + 1)), edge: nil)
  }

  private mutating func literal(named name: Int, edge: (Int, Int)?) -> Literal {
    ownWork += 16
    if let number = numbers[name] { return Literal(code: 2 * number) }
    numbers[name] = Int32(variables.count)
    variables.append(Variable(edge: edge))
    watchers += [[], []]
    return Literal(code: 2 * Int32(variables.count - 1))
  }

  /// Nil if it is open.
  func value(of literal: Literal) -> Bool? {
    variables[literal.variable].value.map { $0 != literal.isNegative }
  }

  private func edge(of literal: Literal) -> (source: Int, target: Int)? {
    variables[literal.variable].edge.map { literal.isNegative ? ($0.target, $0.source) : $0 }
  }

  /// Makes the first possible literal of a clause true, or goes back. Returns false if no order satisfies all clauses so far.
  mutating func satisfy(_ clause: Clause) -> Bool {
    while !clause.contains(where: { value(of: $0) == true }) {
      ownWork += clause.count
      let open: Clause = clause.filter { value(of: $0) == nil }
      guard let literal = open.first else { return resolve(clause) }
      if let cycle = makeRoom(for: literal) {
        assign(literal.negated, because: cycle, links: false)
        if let conflict = propagate() { return resolve(conflict) }
        continue
      }
      if open.count > 1 { guesses.append(trail.count) }
      assign(literal, because: open.count > 1 ? nil : clause.filter { $0 != literal })
      return propagate().map { resolve($0) } ?? true
    }
    return true
  }

  /// Reorders the vertices for a literal's edge. If that would close a cycle, returns the negated guesses of the cycle.
  private mutating func makeRoom(for literal: Literal) -> Clause? {
    guard let (source, target) = edge(of: literal), !order.place(source, before: target) else { return nil }
    let path = order.path(from: target, to: source) { [variables] in !variables[$0.variable].isCertain }
    if suspects.count > Self.suspectLimit { suspects.removeFirst(suspects.count / 2) }
    suspects += path.vertices
    return path.guesses.map(\.negated)
  }

  /// - Parameter reason: Nil for a guess.
  private mutating func assign(_ literal: Literal, because reason: Clause?, links: Bool = true) {
    var variable: Variable = variables[literal.variable]
    (variable.value, variable.level, variable.reason) = (!literal.isNegative, guesses.count, reason ?? [])
    variable.isCertain = reason?.allSatisfy { variables[$0.variable].isCertain } ?? false
    variable.isLinked = links && variable.edge != nil
    variables[literal.variable] = variable
    if links, let (source, target) = edge(of: literal) { order.link(source, to: target, because: literal) }
    trail.append(literal)
  }

  /// Makes the first literal of a clause true, because all others are false. Returns a false clause if that fails.
  private mutating func imply(firstOf clause: Clause) -> Clause? {
    if let cycle = makeRoom(for: clause[0]) { return cycle + clause.dropFirst() }
    assign(clause[0], because: Array(clause.dropFirst()))
    return nil
  }

  /// Draws the conclusions of the learned clauses. Returns a false clause if there is one.
  private mutating func propagate() -> Clause? {
    while propagated < trail.count {
      let falsified: Literal = trail[propagated].negated
      propagated += 1
      let list = Int(falsified.code)
      for index in watchers[list].indices.reversed() {
        let number: Int = watchers[list][index]
        ownWork += 4
        if clauses[number][0] == falsified { clauses[number].swapAt(0, 1) }
        guard value(of: clauses[number][0]) != true else { continue }
        if let other = clauses[number].dropFirst(2).firstIndex(where: { value(of: $0) != false }) {
          clauses[number].swapAt(1, other)
          watchers[Int(clauses[number][1].code)].append(number)
          watchers[list].swapAt(index, watchers[list].count - 1)
          watchers[list].removeLast()
        } else if value(of: clauses[number][0]) == false {
          return clauses[number]
        } else if let conflict = imply(firstOf: clauses[number]) {
          return conflict
        }
      }
    }
    return nil
  }

  /// Learns from a false clause, and undoes guesses until there is none. Returns false if it rests on no guess.
  private mutating func resolve(_ first: Clause) -> Bool {
    var next: Clause? = first
    while let conflict = next {
      guard
        let level = conflict.lazy.map({ [variables] in variables[$0.variable] }).filter({ !$0.isCertain })
          .map(\.level).max()
      else { return false }
      undo(to: level)
      var learned: Clause = cause(of: conflict)
      if let latest = learned.indices.dropFirst().max(by: {
        self.level(of: learned[$0]) < self.level(of: learned[$1])
      }) {
        learned.swapAt(1, latest)
        for literal in learned[...1] { watchers[Int(literal.code)].append(clauses.count) }
        clauses.append(learned)
      }
      undo(to: learned.count > 1 ? self.level(of: learned[1]) : 0)
      next = imply(firstOf: learned) ?? propagate()
    }
    return true
  }

  private func level(of literal: Literal) -> Int { variables[literal.variable].level }

  /// A clause that follows from a conflict, and of which only the first literal is from the last guess or later.
  private mutating func cause(of conflict: Clause) -> Clause {
    var (seen, earlier): (Set<Int>, Clause) = ([], [])
    var (reason, pending, index): (Clause, Int, Int) = (conflict, 0, trail.count)
    repeat {
      for literal in reason
      where !variables[literal.variable].isCertain && seen.insert(literal.variable).inserted {
        if level(of: literal) == guesses.count { pending += 1 } else { earlier.append(literal) }
      }
      repeat { index -= 1 } while !seen.contains(trail[index].variable)
      reason = variables[trail[index].variable].reason
      pending -= 1
    } while pending > 0
    ownWork += 8 * (seen.count + trail.count - index)
    return [trail[index].negated] + earlier
  }

  /// Keeps this many guesses.
  private mutating func undo(to level: Int) {
    guard level < guesses.count else { return }
    ownWork += 4 * (trail.count - guesses[level])
    while trail.count > guesses[level], let literal = trail.popLast() {
      if variables[literal.variable].isLinked, let (source, target) = edge(of: literal) {
        order.unlink(source, from: target)
      }
      variables[literal.variable].value = nil
    }
    guesses.removeLast(guesses.count - level)
    propagated = min(propagated, trail.count)
  }
}
