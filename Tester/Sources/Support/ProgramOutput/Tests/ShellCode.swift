/// A command line or a script, which tells whether the shell expects a process to pass.
package struct ShellCode {
  /// A word that may have started a process.
  private struct Mention {
    let step: Int
    /// The word after it.
    let next: String?
    /// The command whose argument it is; nil if it is the program. Wrappers such as `timeout` do not count.
    let command: String?
  }

  /// These commands only name a program.
  private static let nonRunners: [String] = [
    "[", "[[", "test", "chmod", "which", "type", "cp", "ls", "echo", "printf",
  ]
  private static let wrappers: [String] = [
    "env", "exec", "nice", "nohup", "npx", "stdbuf", "sudo", "time", "timeout",
  ]

  private let isScript: Bool
  private var steps: [ShellParser.Step] = []
  /// By file name.
  private var mentions: [String: [Mention]] = [:]
  /// The steps whose program is a variable or a pattern, as in a loop over tests.
  private var variableSteps: [Int] = []
  private var functions: Set<String> = []

  /// Nil for code that it does not understand.
  package init?(_ text: String, isScript: Bool) {
    guard let parser = ShellParser(text) else { return nil }
    (self.isScript, steps, functions) = (isScript, parser.steps, Set(parser.functions.map(\.name)))
    for index in steps.indices { addMentions(ofStep: index) }
    // Callers usually come after the functions that they call.
    var pending: [(name: String, body: Range<Int>)] = parser.functions.reversed()
    var count: Int = 0
    while pending.count != count {
      count = pending.count
      pending = pending.filter { (name: String, body: Range<Int>) -> Bool in
        let calls: [Mention] = mentions[name] ?? []
        guard calls.isEmpty || calls.contains(where: { $0.command != nil || mayFail($0.step, isTest: false) })
        else {
          return true
        }
        for index in body { steps[index].isOptional = true }
        return false
      }
    }
  }

  private mutating func addMentions(ofStep index: Int) {
    let words: [String] = steps[index].words
    let program: Int = words.firstIndex { !Self.precedesProgram($0) } ?? words.count - 1
    if words[program].contains(where: "$*?[".contains), !Self.nonRunners.contains(words[program]) {
      variableSteps.append(index)
    }
    for (position, word) in words.enumerated() {
      // Another shell runs this code, or reads its output.
      if word.contains("$(") || word.hasPrefix("<(") || position > 0 && ["trap", "eval"].contains(words[0]) {
        steps.append(ShellParser.Step(words: [], isOptional: true))
        for part in word.split(whereSeparator: { $0.isWhitespace || "();|&\"'".contains($0) }) {
          mentions[TestProcess.fileName(String(part)), default: []].append(
            Mention(step: steps.count - 1, next: "$", command: nil))
        }
      }
      guard !word.contains("="), position <= program || !Self.nonRunners.contains(words[program]) else {
        continue
      }
      let isProgram: Bool = position <= program || position == program + 1 && words[program].hasPrefix("$")
      mentions[TestProcess.fileName(word), default: []].append(
        Mention(
          step: index, next: words.dropFirst(position + 1).first,
          command: isProgram ? nil : TestProcess.fileName(words[program])))
    }
  }

  private static func precedesProgram(_ word: String) -> Bool {
    let name: String = TestProcess.fileName(word)
    return word.contains("=") || word.hasPrefix("-") || word.first?.isNumber == true
      || wrappers.contains(name)
      || TestProcess.isInterpreter(name)
  }

  package func origin(of process: TestProcess) -> TestProcess.Origin {
    let named: [Mention] = mentions(of: process)
    guard !named.isEmpty || process.isTest else { return .script }
    let isOptional: Bool =
      named.isEmpty ? mayUnnamedTestFail : named.contains { mayFail($0, as: process) }
    return !isOptional ? .step : isScript ? .script : .optionalStep
  }

  /// A variable or a pattern may stand for the name of a test.
  private var mayUnnamedTestFail: Bool {
    guard variableSteps.isEmpty else { return variableSteps.contains { mayFail($0, isTest: true) } }
    return isScript || steps.contains { $0.isOptional && !$0.words.isEmpty }
  }

  private func mayFail(_ mention: Mention, as process: TestProcess) -> Bool {
    if mayFail(mention.step, isTest: process.isTest) { return true }
    // A function may test its argument, and so may any command of a script.
    guard let command = mention.command else { return false }
    return functions.contains(command) || isScript && command != TestProcess.fileName(process.arguments[0])
  }

  private func mayFail(_ index: Int, isTest: Bool) -> Bool {
    steps[index].isOptional || isScript && steps[index].isBeforeAnd || !isTest && steps[index].isOutputRead
  }

  private func mentions(of process: TestProcess) -> [Mention] {
    for (position, argument) in process.namingArguments {
      guard let all = mentions[TestProcess.fileName(argument)] else { continue }
      // A script may wait for a server with the program that then tests it.
      let next: String? = process.arguments.dropFirst(position + 1).first
      let alike: [Mention] = all.filter {
        $0.next == next || $0.next == "" && next == nil
          || $0.next?.contains(where: "$*?~[{(".contains) == true
      }
      if !alike.isEmpty { return alike }
    }
    return []
  }
}
