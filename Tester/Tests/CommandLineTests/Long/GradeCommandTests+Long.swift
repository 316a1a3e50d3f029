import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests
@testable import EddyCommandLine
@testable import EddySweeps

extension GradeCommandTests {
  @Suite(.long) struct Long {
    private let suite: GradeCommandTests

    init() throws { suite = try GradeCommandTests() }

    @Test(.needsPtrace) func gradingOneAgainKeepsTheOthers() throws {
      let paths = [
        try suite.submission("x/a", GradeCommandTests.wrongEcho),
        try suite.submission("y/a", GradeCommandTests.wrongEcho),
        try suite.submission("z/b", GradeCommandTests.echo),
      ]
      let plan = try suite.write("plan.json", Data(GradeCommandTests.quickPlan.utf8))
      let bin = "{submission}/node.py"
      try expectEqual(suite.grade(plan, "--bin", bin, paths[0], paths[1], paths[2]).code, 1)
      let others = try suite.grades("runs")
      _ = try suite.submission("y/a", GradeCommandTests.echo)
      let again = try suite.grade(plan, "--bin", bin, paths[1] + "/")
      expectEqual(again.code, 0, "\(again.text)")
      expectContains(again.text, "also include 2 submissions graded earlier.")
      try expectEqual(suite.grades("submission"), ["x-a", "y-a", "z-b"])
      try expectEqual(suite.grades("points"), [0.0, 3.0, 3.0])
      try expectEqual(suite.grades("runs")[0], others[0])
      try expectContains(suite.result("index.html"), "./x-a/grade.html")
      try expectEqual(
        XMLDocumentCheck(suite.result("junit.xml")).counts,
        [
          "testsuite": 3, "testcase": 3, "failure": 1,
        ])
      let other = try suite.write(
        "other.json", Data(GradeCommandTests.quickPlan.replacing("\"one\"", with: "\"two\"").utf8))
      try expectContains(suite.grade(other, "--bin", bin, paths[2]).text, "2 of them with a different plan")
      let summary = try suite.result("summary.md")
      expectContains(summary, "| y-a | 3 of 3, graded with a different plan | 1 of 1 runs | not run |")
      expectContains(summary, "| z-b | 3 of 3 | not run | 1 of 1 runs |")
    }

    @Test(.needsPtrace) func aFailureOfJUnitBeginsWithItsReason() throws {
      let plan = try suite.write("plan.json", Data(GradeCommandTests.quickPlan.utf8))
      let paths = [try suite.submission("crashing", "1 / 0"), suite.directory.appending(path: "absent").path]
      try expectEqual(suite.grade(plan, "--bin", "{submission}/node.py", paths[0], paths[1]).code, 1)
      let messages = try suite.result("junit.xml").matches(of: /<failure message="([^"]*)"/).map(\.1)
      try requireEqual(messages.count, 2)
      expectPrefix(messages[0], "did not start: node n0 ", "\(messages)")
      expectContains(String(messages[1]), "there is no program")
    }

    /// The node writes 5 MB in small files, and then computes until it is stopped.
    @Test(.needsNamespaces, arguments: ["{dir}", ".", "/tmp"], [[], ["--real-time"]])
    func aSubmissionThatFillsTheDiskIsStopped(place: String, flags: [String]) throws {
      let name = UUID().uuidString
      let program = """
        import os, sys
        for number in range(50):
            with open(f"{sys.argv[1]}/\(name)-{number}", "wb") as file: file.write(os.urandom(100_000))
        while True: pass
        """
      let plan = try suite.write(
        "plan.json",
        Data(GradeCommandTests.quickPlan.replacing("\"time\"", with: "\"disk\": 2, \"time\"").utf8))
      let graded = try eddy(
        ["grade", plan, "--output", suite.directory.path + "/grades"] + flags
          + ["--bin", suite.submission("filling", program) + "/node.py", "--", place])
      expectContains(graded.text, "more than 2 MB of disk space")
      expectNoFile("/tmp/\(name)-0")
    }

    /// The build needs one second of its CPU, and gets a fifth of it.
    @Test(.needsPtrace) func aBusyMachineCostsNoPoints() throws {
      _ = try suite.write("build.py", Data("import time\nwhile time.process_time() < 1: pass\n".utf8))
      let fields = #""build": "python3 build.py", "build-time": 3, "time""#
      _ = try suite.write(
        "plan.json", Data(GradeCommandTests.quickPlan.replacing("\"time\"", with: fields).utf8))
      let script = """
        for _ in 1 2 3 4; do (while :; do :; done) & others="$others $!"; done
        "$0" grade plan.json --bin "$1"; code=$?; kill -9 $others; exit $code
        """
      let words = [
        "-c", script, Files.executable("eddy"),
        try suite.submission("echo", GradeCommandTests.echo) + "/node.py",
      ]
      let graded = try output(
        of: "/usr/bin/taskset", ["-c", "\(System.allowedProcessors[0])", "/bin/sh"] + words,
        in: suite.directory)
      expectEqual(graded.code, 0, "\(graded.text)")
    }

    /// Without its pause, the node takes all memory.
    @Test(.needsNamespaces) func aRepetitionThatIsStoppedDoesNotHideTheReason() throws {
      let program = """
        import threading, time
        def watch():
            start = time.monotonic()
            for _ in range(100): time.sleep(0.005)
            hoard = []
            is_paused = time.monotonic() > start + 0.55
            while not is_paused: hoard.append(bytearray(5_000_000))
        threading.Thread(target=watch, daemon=True).start()
        \(GradeCommandTests.wrongEcho)
        """
      let flags = #""--time-limit", "1", "--fault", "pause n0 0.1..0.2""#
      let plan = try suite.write(
        "plan.json", Data(GradeCommandTests.quickPlan.replacing(#""--time-limit", "1""#, with: flags).utf8))
      try expectEqual(suite.grade(plan, "--bin", suite.submission("wrong", program) + "/node.py").code, 1)
      let problem = try suite.grades("runs")[0]?[0]?["problem"]?.text ?? ""
      let lines = problem.split(separator: "\n")
      expectContains(lines.first.map(String.init), "echo", "\(problem)")
      expectContains(lines.last.map(String.init), "more than 300 MB", "\(problem)")
    }

    @Test(.needsPtrace) func aHangNamesTheNodeAndItsLastMessage() throws {
      let program = GradeCommandTests.echo.replacing(
        #"reply["echo"] = body["echo"]"#, with: "while True: pass")
      let node = try suite.submission("spins", program) + "/node.py"
      let challenge = #"{"challenge": "1", "points": 1, "flags": ["--time-limit", "80000"]}"#
      var text = ""
      // The limit is real time, which a busy machine can use up before Python has started.
      for seconds in [2, 8, 32] where !text.contains(#""type":"echo""#) {
        let plan = #"{"runs": 1, "time": \#(seconds), "challenges": [\#(challenge)]}"#
        text = try suite.grade(suite.write("plan.json", Data(plan.utf8)), "--bin", node).text
      }
      expectContains(text, "node was n0")
      expectContains(text, #""type":"echo""#)
      try expectContains(suite.result("grades.csv"), "timed out")
    }

    /// The nodes of one cluster may be different programs, in virtual and in real time.
    @Test(.needsPtrace, arguments: ["simulate", "test"])
    func aClusterOfTwoPrograms(command: String) throws {
      let wrong = try suite.submission("wrong", GradeCommandTests.wrongEcho)
      let flags = [
        command, "-w", "echo", "--node-count", "3", "--rate", "20", "--time-limit", "1", "--seed", "1",
        "--store",
        suite.directory.appending(path: "store").path,
      ]
      let mixed = try eddy(flags + ["--bin", "n0,n2=\(Files.node("echo"))", "--bin", "n1=\(wrong)/node.py"])
      expectEqual(mixed.code, 1)
      expectContains(mixed.text, "n1")
      let pure = try eddy(flags + ["--bin", "n1=\(Files.node("echo"))", "--bin", Files.node("echo")])
      expectEqual(pure.code, 0, "\(pure.text)")
      // Of two programs for all nodes the last one counts, as with any flag.
      let last = try eddy(flags + ["--bin", "./not-there", "--bin", Files.node("echo")])
      expectEqual(last.code, 0, "\(last.text)")
      let part = try eddy(flags + ["--bin", "n0=\(Files.node("echo"))"])
      expectEqual(part.code, 254)
      expectContains(part.text, "no program is specified for n1")
    }

    @Test(.needsPtrace) func aCourseOfFourSubmissions() throws {
      try suite.checkCourse(runs: 2, others: excessive)
    }
  }
}
