import TesterSupport
import Testing

@Suite(.threaded, .needsNamespaces) struct LogsCommandTests {
  func makeRun() throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        a: {command: [sh, -c, 'sleep 1; echo hello; sleep 3; printf "\\033[31mred \\033[2J\\n"; sleep infinity']}
        client: {command: [sh, -c, 'sleep 2; echo hello; sleep infinity']}
        """,
      commands: ["singleton_driver_check": "sleep 5; echo checking; always balanced false"])
    let (code, text) = try project.simulate("--fault 'pause a 2.5..3'")
    try requireEqual(code, 1, "\(text)")
    return project
  }

  /// The lines of `eddy logs`, without times and padding.
  private func lines(_ flags: String, in project: ProjectFolder) throws -> [String] {
    let (code, text) = try project.eddy("logs \(flags)")
    expectEqual(code, 0, "\(text)")
    return text.split(separator: "\n").map { $0.split(separator: " ").dropFirst(2).joined(separator: " ") }
  }

  @Test func `lines of all services are in order, with faults, commands and assertions between them`() throws
  {
    let all = try lines("", in: makeRun())
    let expected = [
      "a | hello", "client | hello", "* fault 0 starts: pause a", "* fault 0 ends: pause a",
      #"a | red \x1b[2J"#,
      "client | [singleton_driver_check] checking", "client * test command singleton_driver_check finished",
    ]
    expectEmpty(Set(expected).subtracting(Set(all)), "\(all)")
    expectEqual(all.filter { $0.hasSuffix("hello") }, Array(expected.prefix(2)))
    let failure = try require(
      all.firstIndex { $0.hasPrefix("client ! assertion false: balanced (always, ") }, "\(all)")
    try expectLess(require(all.firstIndex(of: expected[3])), failure)
  }

  @Test func `filters select by service and time`() throws {
    let project = try makeRun()
    try expectEach(lines("--service client", in: project)) { $0.hasPrefix("client ") }
    let pause = ["* fault 0 starts: pause a", "* fault 0 ends: pause a"]
    try expectEqual(lines("--node a", in: project).filter { !$0.hasPrefix("a ") }, pause)
    try expectEqual(
      lines("--since 2.5 --until 3000ms --node a", in: project).filter { $0.hasPrefix("*") }, pause)
    try expectLacks(lines("--since 2.501", in: project), pause[0])
    let json = try project.eddy("logs --json --since 2.5 --until 2.5 --node a").text
    expectContains(
      json, #"{"time":2500000000,"node":null,"kind":"fault","failed":false,"text":"fault 0 starts: pause a"}"#
    )
  }

  @Test func `a compressed run has the same log, and a run without times says so`() throws {
    let project = try makeRun()
    let before = try lines("", in: project)
    try project.shell("echo garbage >> store/latest/logs.jsonl")
    try expectEqual(lines("2> /dev/null", in: project), before)
    try project.shell("gzip -r store/latest/")
    try expectEqual(lines("2> /dev/null", in: project), before)
    let (code, text) = try project.shell("rm store/latest/logs.jsonl.gz; eddy logs")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "4 log lines are not shown")
    expectContains(text, "fault 0 starts")
  }

  @Test func `a wrong run, service or time is a usage error`() throws {
    let project = try makeRun()
    let errors = [
      ("nothing", "cannot find the run nothing"), ("--node b", "no service b. Its services are a and client"),
      ("--since soon", "must be a time in seconds"), ("--since 3 --until 2", "must not be later"),
    ]
    for (flags, message) in errors {
      let (code, text) = try project.eddy("logs \(flags)")
      expectEqual(code, 254, "\(text)")
      expectContains(text, message)
    }
  }
}
