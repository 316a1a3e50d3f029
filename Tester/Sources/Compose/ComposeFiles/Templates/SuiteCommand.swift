import EddyProcess
import EddyServices
import EddyText

/// The value of `--run` or `--suite`, such as `api: pytest /tests`: an existing test suite that serves as the only driver.
struct SuiteCommand {
  /// Nil if the command runs on the host.
  let service: String?
  let arguments: [String]
  /// The program's file name, for reports.
  let program: String
  let flag: String

  /// - Parameter isOnHost: Whether the text cannot begin with a service.
  init(_ text: String, flag: String, isOnHost: Bool = false) throws {
    // Only a single word before the first colon is a service, so `npm run test:e2e` has none.
    let (head, tail) = text.cut(at: ":")
    let words: [String] = head.split(whereSeparator: \.isWhitespace).map(String.init)
    service = !isOnHost && tail != nil && words.count == 1 && words[0].isPlainName ? words[0] : nil
    let line: String = service == nil ? text : tail ?? ""
    guard isOnHost || !words.isEmpty, let parsed = CommandWords(line), let first = parsed.words.first else {
      if isOnHost { throw Problem("\(flag) \(text.quoted): must be a command with balanced quotes") }
      throw Problem(
        "\(flag) \(text.quoted): must be 'COMMAND' or 'SERVICE: COMMAND' with balanced quotes, as in \(flag) 'pytest tests'"
      )
    }
    self.flag = flag
    // Other commands run without a shell, which an image may lack.
    let isBuiltIn: Bool =
      service == nil && ["source", ".", ":", "exec", "exit", "time", "eval", "command"].contains(first)
    let needsShell =
      isBuiltIn || first.contains("=") || line.contains { ";&|<>$`*?~!(){}[]\\\n#".contains($0) }
    // A command from a terminal or a CI script may rely on Bash, as for `source`.
    let shell: String = service == nil && Paths.real("/bin/bash") != nil ? "/bin/bash" : "/bin/sh"
    arguments = needsShell ? [shell, "-c", String(line.drop(while: \.isWhitespace))] : parsed.words
    let file = (parsed.words.first { !$0.contains("=") } ?? "").pathNames.last ?? ""
    program = file.isPlainName ? file : "suite"
  }

  /// The number of a replica, or of a service's first replica.
  func number(of name: String, in cluster: Cluster) throws -> Int {
    let names: [String] = cluster.definitions.map(\.name)
    guard let number = cluster.numbers[name]?.first ?? names.firstIndex(of: name) else {
      throw Problem(
        "\(flag): unknown service \(name.quoted). Services: \(names.listed).\nTo run the command on the host, name no service."
      )
    }
    return number
  }

  /// Makes the command of `--suite` the whole test.
  func addAsSuite(to composition: inout Composition, in number: Int) {
    composition.services[number].sparedFrom.insert(.kill)
    let suite = TestTemplate.Command(.singletonDriver, service: number, path: program, arguments: arguments)
    composition.suite = suite
    composition.templates = [TestTemplate(name: "suite", commands: [suite])]
  }

  func asDriver(in service: Int) -> TestTemplate.Command {
    TestTemplate.Command(
      .singletonDriver, service: service, path: CommandKind.singletonDriver.rawValue + program,
      arguments: arguments)
  }

  /// Replaces the drivers of every template with the command of `--run`.
  func addAsDriver(to composition: inout Composition, in number: Int, notes: Notes) throws {
    let name: String = composition.services[number].name
    guard composition.services[number].previous == nil else {
      throw Problem(
        "--run: the upgrade of \(service ?? name) would kill the command. Run it in another service")
    }
    let kinds: [CommandKind] = [.parallelDriver, .serialDriver, .singletonDriver]
    let replaced = composition.templates.flatMap(\.commands).filter { kinds.contains($0.kind) }.map(\.name)
      .uniqued()
    if !replaced.isEmpty {
      notes.warn("--run replaces these driver commands, which do not run: \(replaced.listed).")
    }
    if composition.templates.isEmpty { composition.templates = [TestTemplate(name: "run", commands: [])] }
    for index in composition.templates.indices {
      composition.templates[index].commands.removeAll { kinds.contains($0.kind) }
      composition.templates[index].commands.append(asDriver(in: number))
    }
    if !composition.services[number].sparedFrom.contains(.kill) {
      composition.services[number].sparedFrom.insert(.kill)
      notes.add(
        "random faults never kill \(name), because that would end the command of --run", as: .testArrangement)
    }
  }
}
