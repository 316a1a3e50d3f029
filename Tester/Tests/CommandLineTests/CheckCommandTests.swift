import EddyNode
import Foundation
import TesterSupport
import Testing

/// `eddy check` on stored histories.
@Suite(.threaded) final class CheckCommandTests {
  let directory = TestPath.temporary()
  private static let runs = TestPath.root.appending(path: "Tester/Tests/ParityTests/Runs")

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  func recorded(_ name: String) -> String { Self.runs.appending(path: "\(name).edn.gz").path }

  private func lineCount(of path: String) -> Int {
    (try? String(contentsOfFile: path, encoding: .utf8))?.utf8.count { $0 == 10 } ?? 0
  }

  func check(_ arguments: String...) throws -> (code: Int32, text: String) {
    let result = try eddy(["check"] + arguments)
    return (result.code, result.text)
  }

  var output: String { directory.appending(path: "out").path }

  private func text(_ name: String) -> String {
    (try? String(contentsOf: directory.appending(path: name), encoding: .utf8)) ?? ""
  }

  @Test(
    arguments: [
      ("echo-own", 0)
    ] as [(String, Int32)])
  func aHistoryThatMaelstromRecordedIsJudged(name: String, code: Int32) throws {
    let workload = name.split(separator: "-").dropLast().joined(separator: "-")
    let result = try check(recorded(name), "-w", workload, "--output", output)
    expectEqual(result.code, code, "\(result.text)")
    expectContains(text("out/index.html"), "Messages are not shown")
    try expectEqual(JSONValue(parsing: text("out/results.json"))["valid?"], .bool(code == 0))
  }

  @Test func aDirectoryOfMaelstromsIsJudgedAndDrawn() throws {
    let run = directory.appending(path: "g-set/20261124T000000.000+0000")
    try FileManager.default.createDirectory(
      at: run.appending(path: "node-logs"), withIntermediateDirectories: true)
    try FileManager.default.copyItem(
      atPath: recorded("g-set-thrown"), toPath: run.appending(path: "history.edn.gz").path)
    try Data("{:valid? false}\n".utf8).write(to: run.appending(path: "results.edn"))
    for node in 0..<3 { try Data("started\n".utf8).write(to: run.appending(path: "node-logs/n\(node).log")) }
    let result = try check(run.path, "--output", output)
    expectEqual(result.code, 1, "the path names the workload: \(result.text)")
    expectContains(text("out/index.html"), "3 nodes")
    let drawing = try eddy(["diagram", run.path])
    expectEqual(drawing.code, 0, "\(drawing.text)")
    expectContains(drawing.text, "Messages are not shown")
  }

  @Test func aRunOfOursIsJudgedAnewWithOtherModels() throws {
    let store = directory.appending(path: "store").path
    let arguments = ["--node-count", "2", "--rate", "50", "--time-limit", "3", "--latency", "50"]
    let run = try eddy(
      [
        "simulate", "-w", "txn-rw-register", "--edn", "--consistency-models", "read-committed", "--store",
        store,
      ]
        + arguments)
    expectEqual(run.code, 0, "\(run.text)")
    let latest = "\(store)/latest"
    let results = text("store/latest/results.json")
    try expectEqual(check(latest).code, 0)
    expectEqual(text("store/latest/results.json"), results)
    try expectEqual(check("\(latest)/history.edn", "-w", "txn-rw-register", "--output", output).code, 1)
    try expectEqual(check(latest, "--consistency-models", "strict-serializable", "--output", output).code, 1)
    expectPrefix(text("store/latest/results.edn"), "{:perf {")
  }

  @Test(arguments: [["--consistency-models", "strict-serializable"], ["--edn"]])
  func otherFlagsKeepTheOriginalReport(flags: [String]) throws {
    let store = directory.appending(path: "store").path
    _ = try eddy([
      "simulate", "-w", "txn-rw-register", "--consistency-models", "read-committed", "--time-limit", "2",
      "--seed", "1", "--store", store,
    ])
    func files() -> [String] { [text("store/latest/index.html"), text("store/latest/results.json")] }
    let original = files()
    let result = try eddy(["check", "latest", "--store", store] + flags)
    expectEqual(files(), original)
    let path = try require(result.text.firstMatch(of: /Page: (.*)/)).1
    let isOriginal = try String(contentsOfFile: String(path), encoding: .utf8) == original[0]
    let writesEDN = flags == ["--edn"]
    expectEqual(isOriginal, writesEDN)
    expectNotEqual(text("store/latest/history.edn").isEmpty, writesEDN)
  }

  @Test func ednKeepsAReportWithAnotherVerdict() throws {
    let store = directory.appending(path: "store").path
    _ = try eddy(["simulate", "-w", "echo", "--time-limit", "1", "--seed", "1", "--store", store])
    let results = #"{"valid?": false}"#
    try results.write(toFile: "\(store)/latest/results.json", atomically: false, encoding: .utf8)
    let report = text("store/latest/index.html")
    let result = try check("latest", "--store", store, "--edn")
    expectEqual(text("store/latest/index.html"), report)
    expectEqual(text("store/latest/results.json"), results)
    let other = try require(result.text.firstMatch(of: /Page: (.*)index\.html/)).1
    expectFile("\(other)results.edn")
  }

  @Test func aRunIsFoundByItsName() throws {
    let store = directory.appending(path: "named").path
    let flags = ["-w", "echo", "--time-limit", "1", "--store", store]
    try expectEqual(eddy(["simulate"] + flags).code, 0)
    for name in ["latest", "echo"] {
      let result = try check(name, "--store", store)
      expectEqual(result.code, 0, "\(result.text)")
      expectContains(result.text, "Page: \(store)/")
    }
    try expectContains(check("none", "--store", store).text, "cannot find the run none")
  }

  @Test func theVerdictFollowsAComplaintAboutFiles() throws {
    let result = try check(recorded("kafka-shift"), "-w", "kafka", "--output", "/dev/null/x")
    expectEqual(result.code, 1)
    let lines = result.text.split(separator: "\n").suffix(2)
    expectPrefix(lines.last, "Invalid: ", "\(result.text)")
    expectPrefix(lines.first, "error: the files of this check are incomplete: cannot write /dev/null/x")
  }

  @Test func aHistoryWithoutOperationsIsSaidToBeEmpty() throws {
    let result = try check("/dev/null", "-w", "echo", "--output", output)
    expectEqual(result.code, 2)
    expectContains(result.text, "/dev/null has no client operations")
    expectLacks(result.text, "--rate")
  }

  /// The page of the run has more than a check could write: the command that repeats it, and which faults matter.
  @Test func aCheckThatFindsTheSameLeavesThePageAndTheLatestRun() throws {
    let store = directory.appending(path: "same").path
    _ = try eddy(["simulate", "-w", "echo", "--time-limit", "1", "--seed", "1", "--store", store])
    let page = URL(filePath: "\(store)/latest/index.html")
    let (text, run) = (
      try Data(contentsOf: page), try FileManager.default.destinationOfSymbolicLink(atPath: "\(store)/latest")
    )
    try expectEqual(check("\(store)/latest", "--store", store).code, 0)
    try expectEqual(Data(contentsOf: page), text)
    try expectEqual(check("\(store)/latest/history.jsonl", "-w", "echo", "--store", store).code, 0)
    try expectEqual(FileManager.default.destinationOfSymbolicLink(atPath: "\(store)/latest"), run)
  }

  /// Nodes that are right are never invalid because a run was cut off: what they lack they may still have learnt.
  @Test(
    arguments: ["broadcast"],
    [SIGINT, SIGKILL])
  func aRunThatWasInterruptedIsUnknown(workload: String, signal: Int32) throws {
    let store = directory.appending(path: "\(workload)-\(signal)").path
    let run = Process()
    run.executableURL = URL(filePath: Files.executable("eddy"))
    run.arguments = [
      "test", "-w", workload, "--bin", Files.executable("eddy-node"), "--node-count", "3", "--concurrency",
      "2n", "--time-limit", "6000", "--init-timeout", "\(hangLimit)",
      "--rate", "100", "--latency", "100", "--availability", "total", "--store", store, "--", workload,
    ]
    (run.standardOutput, run.standardError) = (FileHandle.nullDevice, FileHandle.nullDevice)
    try run.run()
    let history = "\(store)/latest/history.jsonl"
    while run.isRunning, lineCount(of: history) < 50 {
      usleep(50_000)
    }
    kill(run.processIdentifier, signal)
    run.waitUntilExit()
    // The first check writes results, which must not make the run look finished.
    for _ in 1...2 {
      let result = try check("\(store)/latest", "--store", store)
      expectEqual(result.code, 2)
      expectContains(result.text, "Unknown: the run ended before its final operations")
    }
  }

  @Test func whatIsNoHistoryIsRefusedInWords() throws {
    let path = directory.appending(path: "notes.txt").path
    try Data("hello\n".utf8).write(to: URL(filePath: path))
    let result = try check(path, "-w", "echo")
    expectEqual(result.code, 255)
    expectContains(result.text, "notes.txt, line 1: expected an operation")
    try expectContains(check("/nowhere", "-w", "echo").text, "/nowhere: No such file")
  }

  @Test func aHistoryOfAnotherWorkloadIsABadArgument() throws {
    let result = try check(recorded("echo-own"), "-w", "kafka", "--output", output)
    expectEqual(result.code, 254)
    expectContains(result.text, "it contains echo")
    try expectEqual(check(recorded("echo-own")).code, 254)
  }

  @Test func aHistoryThatIsOnlyInPartOfTheWorkloadIsABadArgument() throws {
    // A history of lin-kv has reads, as one of a set has.
    let lines = ["read", "write", "cas"].map {
      "{:process 0, :type :invoke, :f :\($0)}\n{:process 0, :type :ok, :f :\($0)}"
    }
    let path = directory.appending(path: "history.edn").path
    try Data(lines.joined(separator: "\n").utf8).write(to: URL(filePath: path))
    let result = try check(path, "-w", "g-set", "--output", output)
    expectEqual(result.code, 254)
    expectContains(result.text, "it contains cas, write")
  }

  @Test func aHistoryOfListsIsNotTakenForOneOfRegisters() throws {
    // Both workloads have one function, txn.
    let lines = ["invoke", "ok"].map {
      "{:process 0, :type :\($0), :f :txn, :value [[:r 1 nil] [:append 1 2]]}"
    }
    let path = directory.appending(path: "history.edn").path
    try Data(lines.joined(separator: "\n").utf8).write(to: URL(filePath: path))
    let result = try check(path, "-w", "txn-rw-register", "--output", output)
    expectEqual(result.code, 254)
    expectContains(result.text, "which belongs to txn-list-append")
  }

  @Test func aHistoryOfRegistersIsNotTakenForOneOfLists() throws {
    let result = try check(recorded("txn-rw-register-hat-clj"), "-w", "txn-list-append", "--output", output)
    expectEqual(result.code, 254)
    expectContains(result.text, "which belongs to txn-rw-register")
  }

  @Test func aRunOfAWorkloadThatIsNotEddysIsCalledSo() throws {
    let run = directory.appending(path: "tickets/20261124T000000.000+0000")
    try FileManager.default.createDirectory(at: run, withIntermediateDirectories: true)
    try Data(#"{"workload":"tickets","nodes":["n0"],"concurrency":1}"#.utf8)
      .write(to: run.appending(path: "options.json"))
    try Data("{:process 0, :type :invoke, :f :buy}\n".utf8).write(to: run.appending(path: "history.edn"))
    let result = try check(run.path, "--output", output)
    expectEqual(result.code, 254)
    expectContains(
      result.text, "is a history of tickets, which Eddy cannot check. Supported workloads: broadcast")
  }

  @Test func aCompressedHistoryThatIsCutIsNotValid() throws {
    let path = directory.appending(path: "cut.edn.gz").path
    let whole = try Data(contentsOf: URL(filePath: recorded("unique-ids-list")))
    try whole.prefix(whole.count / 2).write(to: URL(filePath: path))
    let result = try check(path, "-w", "unique-ids", "--output", output)
    expectEqual(result.code, 2, "\(result.text)")
    expectContains(result.text, "is truncated at line")
  }
}
