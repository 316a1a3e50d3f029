import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine
@testable import EddySweeps

/// `eddy grade`: programs with points for each run of a plan.
@Suite(.threaded) final class GradeCommandTests {
  let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  func write(_ name: String, _ data: Data) throws -> String {
    let file = directory.appending(path: name)
    try FileManager.default.createDirectory(
      at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
    try data.write(to: file)
    return file.path
  }

  func submission(_ name: String, _ program: String) throws -> String {
    let folder = directory.appending(path: name)
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    try writeProgram("#!/usr/bin/env python3\n\(program)\n", to: folder.appending(path: "node.py"))
    return folder.path
  }

  func grade(_ plan: String, _ arguments: String...) throws -> (code: Int32, text: String) {
    try eddy(["grade", plan] + arguments + ["--output", directory.appending(path: "grades").path])
  }

  func result(_ name: String) throws -> String {
    try String(contentsOf: directory.appending(path: "grades/\(name)"), encoding: .utf8)
  }

  static let echo = """
    import json, sys
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "echo":
            reply["echo"] = body["echo"]
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
    """
  static let wrongEcho = echo.replacing("body[\"echo\"]", with: "body[\"echo\"][1:]")

  static let quickPlan = """
    {"name": "Echoes", "runs": 1, "memory": 300, "processes": 20, "time": \(hangLimit), "challenges": [
      {"name": "one", "points": 3, "flags": ["-w", "echo", "--node-count", "1", "--time-limit", "1"]}]}
    """

  @Test(.needsPtrace) func aCourseOfTwoSubmissions() throws { try checkCourse(runs: 1) }

  /// Submissions that exceed a limit of ``quickPlan``.
  static let excessive: [(name: String, program: String, problem: String)] = [
    ("greedy", "x = []\nwhile True: x.append(bytearray(5_000_000))", "more than 300 MB"),
    (
      "forking", "import os, time\nwhile True:\n  if os.fork() == 0: time.sleep(100)",
      "more than 20 processes"
    ),
  ]

  @Test(.needsPtrace, arguments: excessive)
  func aSubmissionThatExceedsALimitIsStopped(name: String, program: String, problem: String) throws {
    let plan = try write("plan.json", Data(Self.quickPlan.utf8))
    try expectContains(grade(plan, "--bin", submission(name, program) + "/node.py").text, problem)
  }

  /// Grades a right submission, a wrong one, and `others`, which must fail with their `problem`.
  ///
  /// A file as Windows saves it is the same plan.
  func checkCourse(runs: Int, others: [(name: String, program: String, problem: String)] = []) throws {
    let failing = [(name: "wrong", program: Self.wrongEcho, problem: "echo")] + others
    let submissions =
      try [submission("right", Self.echo)] + failing.map { try submission($0.name, $0.program) }
    let text = Self.quickPlan.replacing("\"runs\": 1", with: "\"runs\": \(runs)")
    let plan = try write("plan.json", Data([0xFF, 0xFE]) + text.data(using: .utf16LittleEndian)!)
    let graded = try eddy(
      ["grade", plan, "--output", directory.appending(path: "grades").path, "--bin", "{submission}/node.py"]
        + submissions)
    expectEqual(graded.code, 1)
    let grades = try JSONValue(parsing: result("grades.json"))
    func member(_ name: String) -> [JSONValue?] {
      submissions.indices.map { grades["submissions"]?[$0]?[name] }
    }
    expectEqual(member("submission").map { $0?.text }, ["right"] + failing.map(\.name))
    expectEqual(member("points"), [3.0] + [JSONValue?](repeating: 0.0, count: failing.count))
    let problems = member("runs").map { $0?[0]?["problem"]?.description ?? "" }
    expectEqual(problems[0], "")
    for (problem, expected) in zip(problems.dropFirst(), failing) {
      expectContains(problem, expected.problem)
    }
    let junit = try XMLDocumentCheck(result("junit.xml"))
    expectEqual(
      junit.counts,
      ["testsuite": submissions.count, "testcase": submissions.count * runs, "failure": failing.count * runs])
    try expectPrefix(
      result("summary.md"), "| submission | points | one |\n| --- | --- | --- |\n| right | 3 of 3 |")
    try expectContains(result("index.html"), "href=\"./wrong/grade.html\"")
    try expectContains(result("wrong/grade.html"), "report for this run")
  }

  func grades(_ member: String) throws -> [JSONValue?] {
    try JSONValue(parsing: result("grades.json"))["submissions"]?.elements.map { $0[member] } ?? []
  }

  @Test(.needsPtrace, arguments: ["{", "[]", #"{"submissions": [{"submission": "a", "runs": [{}]}]}"#])
  func gradesThatCannotBeReadAreNotReplaced(text: String) throws {
    let file = try write("grades/grades.json", Data(text.utf8))
    let graded = try grade(write("plan.json", Data(Self.quickPlan.utf8)), "--bin", Files.node("echo"))
    expectEqual(graded.code, 254, "\(graded.text)")
    expectPrefix(graded.text, "error: \(file): ")
    try expectEqual(result("grades.json"), text)
  }

  @Test(arguments: [
    ("alice/src bob/src", "alice bob"), ("x/a y/a z/b", "x-a y-a z-b"), ("x/a/src y/a/src", "x y"),
    ("a x/a", "a x"), ("a ../a b", "a a-2 b"), ("x/a y/a x-a", "a a-2 x-a"),
    ("index.html b", "index.html-2 b"),
    (".", "submission"),
  ])
  func eachSubmissionHasANameOfItsOwn(paths: String, names: String) {
    let named = Submission.named(paths.split(separator: " ").map(String.init), reserved: GradeFolder.files)
    expectEqual(named.map(\.name).joined(separator: " "), names)
  }

  @Test func aNewPathDoesNotTakeTheNameOfAnother() throws {
    let earlier = [Submission(name: "src", path: Submission.place(of: try submission("alice/src", "")))]
    expectEqual(Submission.named([try submission("bob/src", "")], after: earlier).map(\.name), ["bob-src"])
  }

  @Test(.needsPtrace, arguments: ["grades.csv", "submission/results.json", "submission/grade.html"])
  func aUsersFileIsNotOverwritten(name: String) throws {
    _ = try write("grades/\(name)", Data("{mine}".utf8))
    let graded = try grade(write("plan.json", Data(Self.quickPlan.utf8)), "--bin", Files.node("echo"))
    expectEqual(graded.code, 254, "\(graded.text)")
    expectContains(graded.text, "does not overwrite")
    try expectEqual(result(name), "{mine}")
  }

  @Test(
    .needsPtrace,
    arguments: [
      (["--bin", "n0={submission}"], "3b: --bin: no program is specified for n1"),
      (["--bin", "n0={submission}", "--real-time"], "3b: --bin: no program is specified for n1"),
      (["--bin", "./no-reference", "--bin", "n0={submission}"], "3b: there is no program ./no-reference"),
      (["--bin", "{submission}"], "odd: Unknown option '--ratio'"),
    ])
  func aMistakeOfTheTeacherCostsNoPoints(arguments: [String], reason: String) throws {
    let text = """
      {"challenges": [{"challenge": "3b", "points": 1}, {"name": "odd", "points": 1, "flags": ["-w", "echo", "--ratio"]}]}
      """
    let plan = try write("plan.json", Data(text.utf8))
    let graded = try eddy(
      ["grade", plan, "--output", directory.path + "/grades"] + arguments + ["/bin/false"])
    expectEqual(graded.code, 254, "\(graded.text)")
    expectPrefix(graded.text, "error: \(plan): \(reason)")
  }

  @Test func aChallengeTakesAsManySeedsAsItHasRuns() throws {
    let text = """
      {"seeds": [7, 8, 9], "runs": 2, "challenges": [
        {"challenge": "1", "points": 4}, {"challenge": "2", "points": 4, "runs": 1}]}
      """
    let tasks = try GradePlan(text).tasks
    expectEqual(tasks.map(\.seeds), [[7, 8], [7]])
    expectEqual(tasks.map(\.pointsPerRun), [2, 4])
  }

  @Test func aSecretDrawsTheSeeds() throws {
    func seeds(_ secret: String) throws -> [[UInt64]] {
      let text =
        #"{"secret": "\#(secret)", "challenges": [{"challenge": "3a", "points": 1}, {"challenge": "6b", "points": 4}]}"#
      return try GradePlan(text).tasks.map(\.seeds)
    }
    let first = try seeds("a")
    try expectEqual(seeds("a"), first)
    // 6b has two runs, each with seeds of its own.
    expectEqual(first.map(\.count), [3, 3, 3])
    expectEqual(Set(first.joined()).count, 9)
    #expect(try Set(seeds("b").joined()).isDisjoint(with: first.joined()))
  }

  @Test(arguments: [
    ("{\n\"challenges\": [\n{]}", "line 3: expected a string"),
    (#"{"challenges": []}"#, "the plan has no challenges"),
    (#"{"challenges": [{"challenge": "9z", "points": 1}]}"#, "unknown challenge 9z"),
    (#"{"challenges": [{"challenge": "3a"}]}"#, "the field \"challenges.0.points\" is missing"),
    (
      #"{"challenges": [{"challenge": "3a", "point": 1}]}"#,
      "unknown field \"point\" in challenge 1. Valid fields:"
    ),
    (
      #"{"challenges": [{"challenge": "3a", "points": "1"}]}"#,
      "\"challenges.0.points\" is malformed: expected a number"
    ),
    (#"{"challenges": [{"name": "x", "points": 1}]}"#, "x requires either \"challenge\""),
    (
      #"{"challenges": [{"challenge": "3a", "points": 1, "limits": {"cost": 1}}]}"#,
      "unknown limit \"cost\""
    ),
    (#"{"seeds": [], "challenges": [{"challenge": "3a", "points": 1}]}"#, "\"seeds\" must not be empty"),
    (#"{"seeds": [1], "secret": "a", "challenges": [{"challenge": "3a", "points": 1}]}"#, "not both"),
    (
      #"{"seeds": [1, 2], "runs": 3, "challenges": [{"challenge": "3a", "points": 1}]}"#,
      "3a: \"runs\" is 3, but \"seeds\" lists only 2"
    ),
    (#"{"time": 0, "challenges": [{"challenge": "3a", "points": 1}]}"#, "\"time\" must be greater than 0"),
  ])
  func aPlanWithAMistakeIsRefused(text: String, reason: String) throws {
    let error = #expect(throws: GradePlan.Problem.self) { try GradePlan(text) }
    expectContains(error?.description, reason)
  }

  @Test(arguments: [
    (#""runs": 1"#, #""limits": {"median-latency": 400}"#, #""median-latency" is measured only"#),
    (#""runs": 1"#, #""limits": {"ok-fraction": 95}"#, #""ok-fraction" must be from 0 to 1"#),
    (#""runs": 1"#, #""limits": {"messages-per-operation": 0}"#, "must be greater than 0"),
    (#""runs": 1"#, #""challenge": "1""#, #""challenges.0.challenge" appears twice"#),
    (#""runs": 1"#, #""flags": ["--seeds=1..3"]"#, "must not contain --seeds"),
    (#""runs": 1"#, #""flags": ["-w", "echo"]"#, "must not change"),
    (#""runs": 1"#, #""flags": ["--rate", "0"]"#, "no operations"),
    (#""pass": 60"#, #""runs": 1"#, "total of 5"),
    (#""processes": 2"#, #""runs": 1"#, #""processes" must be at least 3"#),
    (#""memory": 2"#, #""runs": 1"#, #""memory" is in MB"#),
    (#""time": 30"#, #""runs": 1"#, "takes in real time"),
  ])
  func aPlanThatNobodyCanPassIsRejected(outer: String, inner: String, reason: String) {
    let text = #"{\#(outer), "challenges": [{"challenge": "2", "points": 5, \#(inner)}]}"#
    let error = #expect(throws: GradePlan.Problem.self) { try GradePlan(text, isRealTime: true) }
    expectContains(error?.description, reason)
  }

  @Test(arguments: [
    ("3d", "--nemesis=pause", "is skipped"), ("lin-kv", "--node-count=5", "is skipped"),
  ])
  func aPlanWarnsOfWhatItIgnores(challenge: String, flag: String, warning: String) throws {
    let text = #"{"challenges": [{"challenge": "\#(challenge)", "points": 1, "flags": ["\#(flag)"]}]}"#
    let plan = try GradePlan(text)
    let plain = try GradePlan(text.replacing(flag, with: "--rate=20"))
    expectContains(plan.warnings.first?.text, warning)
    expectEmpty(plain.warnings)
  }

  @Test(arguments: [("1", "--seed"), ("1", "--store"), ("raft-1", "--store")])
  func aPlanCannotSetWhatTheGraderSets(challenge: String, flag: String) {
    let text = #"{"challenges": [{"challenge": "\#(challenge)", "points": 1, "flags": ["\#(flag)=7"]}]}"#
    let error = #expect(throws: GradePlan.Problem.self) { try GradePlan(text) }
    expectContains(error?.description, "must not contain \(flag)")
  }

  @Test(.needsPtrace) func theTablesTellWhatDidNotBuildOrStart() throws {
    let sources = [
      ("bom", "\u{FEFF}#!/bin/sh\n"), ("crlf", "#!/usr/bin/env sh\r\n"), ("exits", "#!/bin/sh\nexit 3\n"),
    ]
    for (name, text) in sources { _ = try write("\(name)/source", Data(text.utf8)) }
    _ = try write("empty/other", Data())
    let text = Self.quickPlan.replacing("\"time\"", with: #""build": "install source node", "time""#)
    let paths = ["bom", "crlf", "exits", "empty"].map { "\(directory.path)/\($0)" }
    _ = try grade(
      write("plan.json", Data(text.utf8)), "--bin", "{submission}/node", paths[0], paths[1], paths[2],
      paths[3])
    for (file, part) in [
      ("grades.csv", "crlf,0,3,0,did not start"), ("grades.csv", "exits,0,3,0,did not start"),
      ("grades.csv", "empty,0,3,0,did not build"), ("index.html", "did not start"),
      ("summary.md", "did not build"),
      ("bom/results.json", "(BOM)"), ("crlf/results.json", "(CRLF)"), ("empty/results.json", "install: "),
    ] {
      try expectContains(result(file), part, "\(file): \(part)")
    }
  }

  @Test(.needsPtrace) func aBrokenPlanKeepsAnEarlierGrade() throws {
    let broken = try write("broken.json", Data("{".utf8))
    _ = try grade(broken, "--bin", "/bin/false")
    try expectContains(result("submission/results.json"), "Not graded")
    _ = try grade(write("plan.json", Data(Self.quickPlan.utf8)), "--bin", "/bin/false")
    let finished = try result("submission/results.json")
    try expectNotEqual(grade(broken, "--bin", "/bin/false").code, 0)
    try expectEqual(result("submission/results.json"), finished)
  }

  @Test(.needsPtrace) func aKilledGraderLeavesResults() throws {
    let text = Self.quickPlan.replacing("\"time\"", with: #""build": "touch started; sleep 1d", "time""#)
    _ = try write("plan.json", Data(text.utf8))
    let script = """
      "$0" grade plan.json --bin /bin/false &
      for _ in $(seq \(hangLimit * 10)); do [ -e started ] && break; sleep 0.1; done; kill -9 $!
      """
    _ = try output(of: "/bin/sh", ["-c", script, Files.executable("eddy")], in: directory)
    try expectContains(result("submission/results.json"), "one: not graded")
  }

  /// The plan of docs/guides/grade-a-course.md is one, and the commands of its workflows can be given so.
  @Test func theManualIsRight() throws {
    let root = TestPath.root
    let manual = try String(
      contentsOf: root.appending(path: "docs/guides/grade-a-course.md"), encoding: .utf8)
    let plan = try require(manual.firstMatch(of: /```json\n([^`]*)```/))
    try expectEqual(GradePlan(String(plan.1)).tasks.map(\.name), ["3b", "3d", "a node is killed"])
    let last = try require(manual.matches(of: /```json\n([^`]*)```/).last)
    try expectLess(GradePlan(String(last.1)).bounds.memory, 768_000_000)
    let commands = manual.matches(
      of: /(?:^|- run: |- |timeout 540 )eddy (grade [^\n#]*)/.anchorsMatchLineEndings())
    expectEqual(commands.count, 7)
    for command in commands {
      let words = command.1.replacing("'", with: "").split(separator: " ").map(String.init)
      // All flags are there, and only the file is not.
      let refused = try eddy(words + ["--output", directory.path]).text
      expectContains(refused, "error: \(words[1]): ")
    }
  }
}

/// The elements of a well-formed file, counted by name.
final class XMLDocumentCheck {
  let counts: [String: Int]

  init(_ text: String) throws {
    let checked = try output(
      of: "/usr/bin/env",
      [
        "python3", "-c",
        "import sys, xml.dom.minidom as m; d = m.parseString(sys.argv[1]); "
          + "print(*(len(d.getElementsByTagName(n)) for n in ('testsuite', 'testcase', 'failure')))", text,
      ])
    let numbers = checked.text.split(whereSeparator: \.isWhitespace).compactMap { Int($0) }
    counts = Dictionary(uniqueKeysWithValues: zip(["testsuite", "testcase", "failure"], numbers))
  }
}
