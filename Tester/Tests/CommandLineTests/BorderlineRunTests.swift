import Foundation
import TesterSupport
import Testing

/// Verdicts and advice where a run is short, slow or odd, or a file is in the way.
@Suite(.threaded) final class BorderlineRunTests {
  private let directory = TestPath.temporary()

  init() throws {
    let files = FileManager.default
    try files.createDirectory(at: directory, withIntermediateDirectories: true)
    try files.createSymbolicLink(atPath: directory.path + "/odd", withDestinationPath: Files.node("odd"))
    try files.createSymbolicLink(
      atPath: directory.path + "/Python", withDestinationPath: Files.example("Nodes/Python"))
  }

  deinit { try? FileManager.default.removeItem(at: directory) }

  private func run(_ line: String) throws -> (code: Int32, text: String) {
    try output(of: Files.executable("eddy"), line.split(separator: " ").map(String.init), in: directory)
  }

  private func write(_ text: String, to name: String) throws {
    try Data(text.utf8).write(to: directory.appending(path: name))
  }

  static let runs: [(String, Int32, String)] = [
    ("-w lin-kv --time-limit 2 --seeds 1..2 --bin ./odd -- refuses", 1, "2 seeds, 2 failing"),
    ("-w lin-kv --concurrency 2 --time-limit 1 --seed 1", 2, "Correct nodes can also return these errors"),
    ("-w unique-ids --operations 1", 2, "fewer than two IDs"),
    ("-w unique-ids --operations 1 --seeds 1..2", 2, "2 seeds, 0 failing, 2 unknown"),
    (
      "-w txn-rw-register --consistency-models read-uncommitted --time-limit 5 --bin ./odd -- forgets", 2,
      "no read saw another transaction's write"
    ),
    (
      "-w kafka --concurrency 1 --time-limit 30 --rate 0.5 --latency 200 --latency-dist exponential --seed 3 --bin Python/kafka.py",
      0, "Valid"
    ),
    (
      "-w txn-list-append --rate 1000 --time-limit 0.5 --latency 300 --bin Python/txn-list-append.py", 2,
      "Increase --concurrency"
    ),
    ("-w g-counter --time-limit 10 --latency 2000 --bin Python/g-counter.py", 2, "latency"),
    ("-w echo --time-limit 1 --seeds 1..2 --test-count 2", 0, "--test-count has no effect"),
    ("-w echo --time-limit 2 --bin ./odd -- null-id", 1, "msg_id"),
    ("-w echo --time-limit 2 --bin ./odd -- needs-id", 0, "Valid"),
    ("-w echo --time-limit 2 --bin ./odd -- text-behind", 0, "note: node n0 printed a line"),
    ("-w echo --time-limit 2 --bin ./odd -- blank-line", 2, "Eddy stopped reading the output of n0"),
    ("-w echo --time-limit 2 --bin ./odd -- creates-key", 0, "Valid"),
  ]

  @Test(arguments: ["", " --optional-faults partition"])
  func aRequestedPartitionOfOneNodeIsReported(flags: String) throws {
    let test = "simulate -w echo --node-count 1 --time-limit 9 --nemesis partition --fault 'pause n0 1..2'"
    try expectContains(ProjectFolder(services: "").eddy(test + flags).text, "Raise --node-count")
  }

  @Test func aSwarmDoesNotPartitionOneNode() throws {
    let swarm = "simulate -w echo --node-count 1 --operations 5 --swarm --verbose --seed "
    let texts = try (1...8).map { try run(swarm + "\($0)").text }
    for text in texts { expectNil(text.firstMatch(of: /--nemesis [a-z,-]*partition/), "\(text)") }
    expectContains(texts.joined(), "--nemesis ")
    let asked = "simulate -w echo --node-count 1 --operations 20 --swarm --partitions one-way --seeds 1..12"
    try expectContains(run(asked).text, "--partitions has no effect: it requires at least two nodes")
  }

  @Test(.needsPtrace, arguments: ["--seed 1", "--seeds 1..2"])
  func aStrayLineOfEveryNodeIsReportedOnce(seeds: String) throws {
    let flood = Files.example("BuggyNodes/flood.py")
    let text = try ProjectFolder(services: "").shell(
      """
      sed 's/^    if kind == "broadcast":/&\\n        print("got", body)/' \(flood) > node.py; chmod +x node.py
      eddy simulate -w broadcast --node-count 3 --rate 20 --time-limit 30 \(seeds) --bin ./node.py
      """
    ).text
    expectEqual(text.ranges(of: "Standard output is only for messages").count, 1, "\(text)")
    expectEqual(text.ranges(of: /\nwarning.*stopped reading/).count, 1, "\(text)")
    expectNotNil(text.firstMatch(of: /n. and n. printed such a line later/), "\(text)")
    guard seeds.hasPrefix("--seeds") else { return }
    expectNotNil(text.firstMatch(of: /seed 1: .*; Eddy stopped reading n. after an invalid line:/), "\(text)")
  }

  @Test(.needsPtrace) func differentStrayLinesAreAllQuoted() throws {
    let test = "simulate -w echo --node-count 2 --rate 20 --time-limit 2 --bin ./odd"
    let text = try run("\(test) --seed 1 -- own-line").text
    for line in ["cache warm", "lease lost"] { expectContains(text, line) }
    try expectLacks(run("check store/latest").text, "never replied")
    _ = try run("\(test) --seeds 1..2 --junit report.xml -- own-line")
    let report = try String(contentsOf: directory.appending(path: "report.xml"), encoding: .utf8)
    for line in ["cache warm", "lease lost"] { expectContains(report, line) }
  }

  @Test(.needsPtrace) func aLostMessageComesWithTheTimesOfItsPartition() throws {
    let text = try ProjectFolder(services: "").eddy(
      """
      simulate -w broadcast --node-count 3 --operations 1 --time-limit 3 --rate 3 --seeds 3..3 \
      --fault 'partition n0|n1,n2 0..2' --bin \(Files.example("BuggyNodes/flood.py"))
      """
    ).text
    expectContains(text, "\n  The partition lasted from 0.000 s to 2.000 s.\n")
  }

  @Test(.needsPtrace) func theStacksOfAnEndedPythonAreItsTraceback() throws {
    try write("def divide():\n    return 1 / 0\n\ndivide()\n", to: "fails.py")
    _ = try output(
      of: Files.executable("eddy"), ["simulate", "--run", "python3 -IS fails.py", "--no-reruns"],
      in: directory)
    let (code, text) = try run("debug --stacks")
    expectEqual(code, 0, "\(text)")
    for part in ["Python has already shut down", "line 2, in divide", "ZeroDivisionError"] {
      expectContains(text, part)
    }
    expectLacks(text, "eddy-ctl")
  }

  @Test(.needsPtrace) func aCoreFileIsOfTheCommandAndNotOfEddysIdleProcess() throws {
    _ = try output(
      of: Files.executable("eddy"), ["simulate", "--run", "sleep 5; false", "--no-reruns"], in: directory)
    let (code, text) = try run("debug --at 1 --core sleep.core")
    expectEqual(code, 0, "\(text)")
    expectContains(text, ": sleep 5\n")
    expectLacks(text, "eddy-ctl")
  }

  @Test(.needsPtrace, arguments: runs.prefix(4)) func aRunOfOneNodeEndsSo(
    flags: String, code: Int32, words: String
  ) throws {
    let end = try run("simulate --node-count 1 " + flags)
    expectEqual(end.code, code, "\(end.text)")
    expectContains(end.text, words)
  }

  @Test func seedsWhosePlansDoNotFitTheFlagsAreCounted() throws {
    let flags = [
      "-w", "echo", "--swarm", "--seeds", "1..40", "--time-limit", "1", "--fault", "pause n1 0..1",
    ]
    let end = try output(of: Files.executable("eddy"), ["simulate"] + flags, in: directory)
    #expect(end.text.contains(/unknown seed \d+: not run: .* no node or service n1/), "\(end.text)")
  }

  @Test(arguments: [
    ("-w echo", #""echo""#), ("-w txn-rw-register", "read-atomic"),
    ("-w lin-kv --concurrency 2 --nemesis kill --nemesis-interval 0.2", #""lin-kv""#),
  ])
  func aTestWithoutAProgramRunsEddysOwnNode(flags: String, option: String) throws {
    let words = "--node-count 1 --rate 50 --time-limit 2 --seed 1 " + flags
    let run = try WorkbenchRun(words.split(separator: " ").map(String.init))
    expectContains([0, 2], try run.exitCode(), "\(run.output) \(run.errors)")
    expectContains(run.stored("options.json"), "/eddy-node")
    expectContains(run.stored("options.json"), option)
  }

  @Test(.needsPtrace) func aRunNamesTheExecutablesThatItDependsOn() throws {
    let end = try run("simulate -w echo --node-count 1 --time-limit 1 --verbose --bin ./odd -- refuses")
    #expect(end.text.contains(/\ndepends on: the versions of \S*python3\S* \(.* bytes\)/), "\(end.text)")
    // A valid run lists them only in its results.
    let valid = try run("simulate -w echo --node-count 1 --time-limit 1 --bin ./odd -- plain")
    expectEqual(valid.code, 0, "\(valid.text)")
    expectLacks(valid.text, "depends on:")
    let results = try String(
      contentsOf: directory.appending(path: "store/latest/results.json"), encoding: .utf8)
    #expect(results.contains(/"executables": \{[^}]*python3[^"]*": \d+/))
  }

  @Test(.needsPtrace) func anInterruptedSimulationSaysSo() throws {
    // The program cannot know the process outside its namespace, so the shell waits for its sign of life.
    try write("#!/bin/sh\n: < \(directory.path)/started\nexec \(Files.node("odd")) plain\n", to: "node")
    let script = """
      chmod +x node; mkfifo started; "$0" simulate -w echo --node-count 1 --time-limit 100000 --bin ./node &
      timeout \(hangLimit) sh -c ': > started'; kill $!; wait $!
      """
    let end = try output(of: "/bin/bash", ["-c", script, Files.executable("eddy")], in: directory)
    expectEqual(end.code, 143, "\(end.text)")
    expectContains(end.text, "The run was interrupted by signal 15")
  }

  // MARK: Histories

  /// - Parameter operations: For each process the function, the value, and more members of both entries.
  func check(_ flags: String, _ operations: [String]) throws -> (code: Int32, text: String) {
    let entries = operations.enumerated().flatMap { process, members in
      ["invoke", "ok"].map { "{:process \(process) :type :\($0) \(members)}\n" }
    }
    try write(entries.joined(), to: "history.edn")
    return try run("check history.edn " + flags)
  }

  @Test func timesAgainstTheOrderOfLinesDecide() throws {
    let end = try check(
      "-w lin-kv",
      [":f :write :value [0 1] :time 5", ":f :read :value [0 nil] :time 0", ":f :read :value [0 1] :time 9"])
    expectEqual(end.code, 0, "\(end.text)")
  }

  @Test func transactionsMayBeNamedByWhatTheyDo() throws {
    let end = try check("-w txn-rw-register", [":f :write :value [[:w 1 1]]", ":f :read :value [[:r 1 1]]"])
    expectEqual(end.code, 0, "\(end.text)")
  }

  @Test func aReadOfNullIsTheEmptySet() throws {
    let end = try check(
      "-w g-set", [":f :read :value nil", ":f :add :value 1", ":f :read :value [1] :final? true"])
    expectEqual(end.code, 0, "\(end.text)")
  }

  @Test func aCheckAdvisesNoFlagThatItLacks() throws {
    let end = try check("-w txn-rw-register", [":f :txn :value [[:w 1 1]]"])
    expectEqual(end.code, 2, "\(end.text)")
    expectLacks(end.text, "--rate")
  }

  // MARK: Files

  @Test(
    .needsPtrace,
    arguments: [
      "new echo file/x", "diagram latest --output file/x.svg", "compare latest latest --output file/x.html",
      "summary file/x", "simulate -w echo --seeds 1..2 --findings file/x", "grade file/x --bin ./odd",
      "grade file --bin ./odd --output file/x",
    ])
  func aFileThatCannotBeUsedIsNamedWithoutALineOnUsage(command: String) throws {
    try write(#"{"challenges": [{"challenge": "1", "points": 1}]}"#, to: "file")
    if command.contains("latest") { _ = try run("simulate -w echo --time-limit 1") }
    let end = try run(command)
    expectEqual(end.code, 254, "\(end.text)")
    expectContains(end.text, "file/x")
    expectLacks(end.text, "Usage")
    expectLacks(end.text, "seed 1", "nothing is run in vain")
  }

  @Test(.needsPtrace) func aGradeQuotesALogThatIsJSON() throws {
    try write(#"{"challenges": [{"challenge": "1", "points": 1, "runs": 1}]}"#, to: "plan")
    try write(#"echo '{"cause": "hunger"}' >&2; exit 3"#, to: "node.sh")
    try expectEqual(run("grade plan --bin sh -- node.sh").code, 1)
    let grades = try String(contentsOf: directory.appending(path: "grades/grades.json"), encoding: .utf8)
    expectContains(grades, #"\n| {\"cause\": \"hunger\"}"#)
  }

  @Test func aRunWithoutAHistoryIsNotToBeChecked() throws {
    _ = try run("simulate -w echo --time-limit 1")
    try FileManager.default.removeItem(at: directory.appending(path: "store/latest/index.html"))
    try expectContains(run("open").text, "eddy check")
    try write("", to: "store/latest/history.jsonl")
    try expectContains(run("open").text, "Run the test again")
  }
}
