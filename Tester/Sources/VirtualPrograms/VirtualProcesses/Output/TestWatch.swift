import EddyHistory
import EddyProcess
import EddyVirtualKernel

/// Finds the processes that run tests below a test command or a service's program, and follows their exits.
struct TestWatch {
  private static let wrappers: Set<String> = Inspector.shells.union(["make", "timeout", "time", "xargs"])
  private static let scriptLimit: Int = 32
  private static let packageManagers: [String] = ["npm", "pnpm", "yarn"]

  private var processes: [Int32: TestProcess] = [:]
  /// The scripts that were read last, by their text. Each usually starts several processes.
  private var scripts: [[UInt8]: ShellCode?] = [:]

  /// - Parameter root: The first process of its command or service.
  mutating func noteExec(of process: VirtualProcess, below root: VirtualProcess) {
    forget(process)
    guard var test = TestProcess(arguments: process.arguments) else { return }
    test.origin = code(starting: process, below: root)?.origin(of: test) ?? .script
    test.lineage = [process.id]
    var child: VirtualProcess = process
    while child !== root {
      // A runner's tests may start tests that are meant to fail.
      guard let parent = child.parent, processes[parent.id]?.isRunner != true else { return }
      if !Self.isWrapper(parent) { test.origin = .program }
      test.lineage.append(parent.id)
      child = parent
    }
    let variables: [Substring] = String(decoding: process.procFile("environ"), as: UTF8.self).split(
      separator: "\0")
    test.context = (
      (try? FileSystem.targetOfLink("/proc/\(process.id)/cwd")) ?? "",
      variables.filter { !["_=", "OLDPWD=", "SHLVL=", "npm_"].contains(where: $0.hasPrefix) }.sorted()
    )
    processes[process.id] = test
  }

  private mutating func code(starting process: VirtualProcess, below root: VirtualProcess) -> ShellCode? {
    if let line = Self.commandLine(of: process, below: root) { return ShellCode(line, isScript: false) }
    guard let bytes = Self.script(of: process, below: root) else { return nil }
    if let known = scripts[bytes] { return known }
    if scripts.count == Self.scriptLimit { scripts = [:] }
    let code: ShellCode? = ShellCode(String(decoding: bytes, as: UTF8.self), isScript: true)
    scripts[bytes] = .some(code)
    return code
  }

  /// The shell script that has started a process.
  private static func script(of process: VirtualProcess, below root: VirtualProcess) -> [UInt8]? {
    guard process !== root, let shell = process.parent, shell.isShell,
      let name = shell.arguments.dropFirst().first(where: { !$0.hasPrefix("-") })?.pathNames.last
    else { return nil }
    // Bash and dash keep the script open under these numbers, wherever they go. A subshell closes it.
    let links: [String] = [shell, shell.parent ?? shell].flatMap {
      ["/proc/\($0.id)/fd/255", "/proc/\($0.id)/fd/10"]
    }
    guard let link = links.first(where: { (try? FileSystem.targetOfLink($0))?.pathNames.last == name }),
      FileStatus(link, followsLink: true)?.isRegular == true
    else { return nil }
    return try? FileSystem.bytes(of: link, limit: 64 << 10)
  }

  private static func isWrapper(_ process: VirtualProcess) -> Bool {
    let names: [String] = process.names
    return wrappers.contains(names.first ?? "")
      || names.contains { packageManagers.contains(String($0.prefix { $0 != " " })) }
  }

  /// The argument of `sh -c` that has started a process; nil if a script has.
  private static func commandLine(of process: VirtualProcess, below root: VirtualProcess) -> String? {
    var lines: [String] = []
    var child: VirtualProcess = process
    while child !== root, let parent = child.parent {
      child = parent
      if ["timeout", "time"].contains(parent.names.first) { continue }
      // make and npm pass the result of their line on.
      if !lines.isEmpty, !parent.isShell, isWrapper(parent) { continue }
      let words: [String] = parent.arguments
      guard parent.isShell,
        let line = words.drop(while: { !$0.hasPrefix("-") || $0.hasPrefix("--") || !$0.contains("c") })
          .dropFirst().first
      else { return nil }
      lines.append(line)
    }
    return lines.first
  }

  func test(of process: VirtualProcess) -> TestProcess? { processes[process.id] }

  mutating func forget(_ process: VirtualProcess) { processes[process.id] = nil }
}

extension VirtualProcess {
  /// The exit code of a test; nil if another process has ended it, as with a test server in the background.
  func codeOfTest(_ exit: ChildProcess.Exit?) -> Int? {
    let code: Int? = CommandRun.Ending(exit).exitCode
    // SIGHUP, SIGINT, SIGKILL, SIGPIPE and SIGTERM.
    guard [1, 2, 9, 13, 15].contains(where: { 128 + $0 == code }) else { return code }
    return parent?.names.first == "timeout" ? 124 : nil
  }
}

extension IPCMessage {
  init(_ tests: TestOutcome) {
    for text in [
      tests.failure, tests.openFailure, tests.emptyRun, tests.missingRunner, tests.passes,
      tests.scriptFailure, tests.stepFailure,
    ] {
      put(bytes: Array((text ?? "").utf8))
    }
    for words in [tests.selection, tests.failedTests ?? []] {
      put(bytes: Array(words.joined(separator: "\n").utf8))
    }
    put((tests.runnerCount, tests.totalsCount))
  }

  mutating func takeTestOutcome() -> TestOutcome {
    var tests = TestOutcome()
    for field in [
      \TestOutcome.failure, \.openFailure, \.emptyRun, \.missingRunner, \.passes, \.scriptFailure,
      \.stepFailure,
    ] {
      if case let text = takeText(), !text.isEmpty { tests[keyPath: field] = text }
    }
    tests.selection = takeText().split(separator: "\n").map(String.init)
    tests.failedTests = takeText().split(separator: "\n").map(String.init)
    (tests.runnerCount, tests.totalsCount) = take((Int, Int).self)
    return tests
  }
}
