/// Finds the simple commands of shell code, and what the shell does with the result of each.
struct ShellParser {
  struct Step {
    let words: [String]
    /// Whether the shell looks at its result, or does not wait for it.
    var isOptional: Bool = false
    /// Whether `&&` follows it, which a script may use in place of `if`.
    var isBeforeAnd: Bool = false
    /// Whether its pipeline judges its output, as `grep` does, or stops reading it.
    var isOutputRead: Bool = false
  }

  private static let depthLimit: Int = 50
  private static let ends: Set<String> = ["then", "do", "elif", "else", "fi", "done", "esac", "}"]
  /// These commands pass their input on.
  private static let filters: [String] = ["tee", "cat", "tail", "sed", "ts"]

  private(set) var steps: [Step] = []
  /// The steps of each function.
  private(set) var functions: [(name: String, body: Range<Int>)] = []
  private var rest: ArraySlice<ShellLexer.Token>
  private var depth: Int = 0
  private var isValid: Bool = true

  /// Nil for code that it does not understand.
  init?(_ text: String) {
    rest = ShellLexer.tokens(of: text)[...]
    readList()
    guard isValid, rest.isEmpty else { return nil }
  }

  private mutating func skip(_ token: ShellLexer.Token) -> Bool {
    guard rest.first == token else { return false }
    rest.removeFirst()
    return true
  }

  private mutating func expect(_ token: ShellLexer.Token) { isValid = skip(token) && isValid }

  private mutating func skipSeparators() { rest = rest.drop { $0 == .symbol(";") } }

  private mutating func mark(_ range: Range<Int>, _ field: WritableKeyPath<Step, Bool>) {
    for index in range.reversed() { steps[index][keyPath: field] = true }
  }

  private var isAtEndOfList: Bool {
    switch rest.first {
    case .word(let word)?: Self.ends.contains(word)
    case .symbol(let symbol)?: symbol == ")" || symbol == ";;"
    case nil: true
    }
  }

  /// Whether the next command uses the exit code of the previous one.
  private var readsStatus: Bool {
    let start: ArraySlice<ShellLexer.Token> = rest.prefix(40).drop { $0 == .word("if") || $0 == .symbol(";") }
    return start.prefix { $0 != .symbol(";") }.contains { (token: ShellLexer.Token) -> Bool in
      guard case .word(let word) = token else { return false }
      return ["$?", "${?", "PIPESTATUS"].contains(where: word.contains)
    }
  }

  private mutating func readList() {
    var previous: Range<Int> = 0..<0
    skipSeparators()
    while isValid, !isAtEndOfList {
      let start: Int = steps.count
      if readsStatus { mark(previous, \.isOptional) }
      readChain()
      previous = start..<steps.count
      if skip(.symbol("&")) { mark(previous, \.isOptional) }
      skipSeparators()
    }
  }

  /// Pipelines that `&&` and `||` join.
  private mutating func readChain() {
    let start: Int = steps.count
    var (beforeOr, beforeAnd): (Int, Int) = (start, start)
    readPipeline()
    while isValid, case .symbol(let symbol)? = rest.first, symbol == "||" || symbol == "&&" {
      if symbol == "||" { beforeOr = steps.count } else { beforeAnd = steps.count }
      rest.removeFirst()
      skipSeparators()
      readPipeline()
    }
    mark(start..<beforeOr, \.isOptional)
    mark(start..<beforeAnd, \.isBeforeAnd)
  }

  private mutating func readPipeline() {
    let (start, isNegated): (Int, Bool) = (steps.count, skip(.word("!")))
    var beforeReader: Int = start
    readCommand()
    while isValid, skip(.symbol("|")) {
      skipSeparators()
      if !Self.filters.contains(where: { rest.first == .word($0) }) { beforeReader = steps.count }
      readCommand()
    }
    mark(start..<beforeReader, \.isOutputRead)
    if isNegated { mark(start..<steps.count, \.isOptional) }
  }

  private mutating func readCommand() {
    depth += 1
    defer { depth -= 1 }
    guard depth < Self.depthLimit, let first = rest.popFirst() else {
      isValid = false
      return
    }
    switch first {
    case .symbol("("): readList(until: .symbol(")"))
    case .word("{"): readList(until: .word("}"))
    case .word("if"): readBranches()
    case .word("while"), .word("until"):
      readCondition(until: "do")
      readList(until: .word("done"))
    case .word("for"):
      rest = rest.drop { $0 != .word("do") }.dropFirst()
      readList(until: .word("done"))
    case .word("case"): readCases()
    case .word("function"):
      if case .word(let name)? = rest.popFirst() { readFunction(name) }
    case .word(let name) where rest.starts(with: [.symbol("("), .symbol(")")]): readFunction(name)
    case .word(let name):
      var words: [String] = [name]
      while case .word(let word)? = rest.first {
        words.append(word)
        rest.removeFirst()
      }
      steps.append(Step(words: words))
    // A command that only redirects has no words.
    case .symbol: isValid = isValid && first == .symbol(";")
    }
  }

  private mutating func readList(until end: ShellLexer.Token) {
    readList()
    expect(end)
  }

  private mutating func readCondition(until end: String) {
    let start: Int = steps.count
    readList(until: .word(end))
    mark(start..<steps.count, \.isOptional)
  }

  private mutating func readBranches() {
    repeat {
      readCondition(until: "then")
      readList()
    } while isValid && skip(.word("elif"))
    if skip(.word("else")) { readList() }
    expect(.word("fi"))
  }

  private mutating func readCases() {
    rest = rest.dropFirst(2)
    skipSeparators()
    while isValid, !skip(.word("esac")) {
      rest = rest.drop { $0 != .symbol(")") }
      expect(.symbol(")"))
      readList()
      _ = skip(.symbol(";;"))
      skipSeparators()
    }
  }

  private mutating func readFunction(_ name: String) {
    if skip(.symbol("(")) { expect(.symbol(")")) }
    skipSeparators()
    let start: Int = steps.count
    readCommand()
    functions.append((name, start..<steps.count))
  }
}
