import EddyProcess
import EddyServices
import EddyText

/// The value of `--run` or `--suite`, such as `api: pytest /tests`: an existing test suite that serves as the only driver.
struct SuiteCommand {
  let service: String
  let arguments: [String]
  /// The program's file name, for reports.
  let program: String
  private let flag: String

  init(_ text: String, flag: String) throws {
    guard case (let name, let line?) = text.cut(at: ":"), let parsed = CommandWords(line),
      let first = parsed.words.first
    else {
      throw Problem(
        "\(flag) \(text.quoted): must be 'SERVICE: COMMAND' with balanced quotes, as in \(flag) 'api: pytest /tests'"
      )
    }
    self.flag = flag
    service = name.filter { !$0.isWhitespace }
    // Other commands run without a shell, which an image may lack.
    let needsShell = first.contains("=") || line.contains { ";&|<>$`*?~!(){}[]\\\n#".contains($0) }
    arguments = needsShell ? ["/bin/sh", "-c", String(line.drop(while: \.isWhitespace))] : parsed.words
    let file = (parsed.words.first { !$0.contains("=") } ?? "").pathNames.last ?? ""
    program = file.isPlainName ? file : "suite"
  }

  /// The number of a replica, or of a service's first replica.
  func number(of name: String, in cluster: Cluster) throws -> Int {
    let names: [String] = cluster.definitions.map(\.name)
    guard let number = cluster.numbers[name]?.first ?? names.firstIndex(of: name) else {
      throw Problem("\(flag): unknown service \(name.quoted). Services: \(names.listed)")
    }
    return number
  }

  /// Replaces the drivers of every template with the command of `--run`.
  func add(to composition: inout Composition, of cluster: Cluster) throws {
    let number: Int = try self.number(of: service, in: cluster)
    let (name, notes) = (composition.services[number].name, cluster.notes)
    guard composition.services[number].previous == nil else {
      throw Problem("--run: the upgrade of \(service) would kill the command. Run it in another service")
    }
    let kinds: [CommandKind] = [.parallelDriver, .serialDriver, .singletonDriver]
    let replaced = composition.templates.flatMap(\.commands).filter { kinds.contains($0.kind) }.map(\.name)
      .uniqued()
    if !replaced.isEmpty {
      notes.warn("--run replaces these driver commands, which do not run: \(replaced.listed).")
    }
    if composition.templates.isEmpty { composition.templates = [TestTemplate(name: "run", commands: [])] }
    let command = TestTemplate.Command(
      .singletonDriver, service: number, path: CommandKind.singletonDriver.rawValue + program,
      arguments: arguments)
    for index in composition.templates.indices {
      composition.templates[index].commands.removeAll { kinds.contains($0.kind) }
      composition.templates[index].commands.append(command)
    }
    if !composition.services[number].sparedFrom.contains(.kill) {
      composition.services[number].sparedFrom.insert(.kill)
      notes.add(
        "random faults never kill \(name), because that would end the command of --run", as: .testArrangement)
    }
  }
}
