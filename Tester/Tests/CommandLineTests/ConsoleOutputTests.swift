import Foundation
import TesterSupport
import Testing

@testable import EddyCommandLine

/// The layout and the colors of what a run prints.
@Suite(.threaded) final class ConsoleOutputTests {
  private let directory = TestPath.temporary()

  /// Built-in nodes without disks lose values when they are killed.
  private static let failingRun = [
    "simulate", "-w", "broadcast", "--node-count", "1", "--time-limit", "4", "--fault", "kill n0 2..3",
    "--no-disk",
  ]

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  private func piped(_ arguments: [String]) throws -> String {
    try output(of: Files.executable("eddy"), arguments, in: directory).text
  }

  func onTerminal(_ arguments: [String], environment: [String] = []) throws -> String {
    let spawn = ["python3", "-c", "import pty, sys; pty.spawn(sys.argv[1:])", Files.executable("eddy")]
    let command = ["env", "-u", "NO_COLOR", "TERM=xterm"] + environment + spawn + arguments
    return try output(of: "/bin/sh", ["-c", #"exec "$@" </dev/null"#, "sh"] + command, in: directory).text
  }

  @Test func aFailureComesBeforeTheVerdictAndTheNextSteps() throws {
    let lines = try piped(Self.failingRun + ["--", "--simple"]).split(separator: "\n")
    let labels = ["FAILED  lost: ", "  Value ", "note: ", "replay: ", "digest: ", "Page: ", "Invalid: "]
    let places = labels.compactMap { label in lines.firstIndex { $0.hasPrefix(label) } }
    expectEqual(places.count, labels.count, "\(lines)")
    expectEqual(places, places.sorted(), "\(lines)")
    expectAny(lines) { $0.wholeMatch(of: /Invalid: \d+ lost values\./) != nil }
    expectEqual(lines.filter { $0.hasPrefix("  ") && $0.contains(". ") }, [])
  }

  @Test(.needsNamespaces) func aTestCommandShowsEachOfItsDifferentFailures() throws {
    let script = """
      if mkdir /tmp/ran 2>/dev/null; then echo 'HTTP 500. Retry'; exit 1; fi
      echo "HTTP 4$RANDOM. Retry"; exit 3
      """
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}", commands: ["serial_driver_a": script])
    let text = try project.eddy("simulate --test client:test --time-limit 10").text
    expectContains(text, "\nFAILED  Test command serial_driver_a (service client) exited with code 1 ")
    expectContains(text, "\n  | HTTP 500. Retry\n")
    expectEqual(text.ranges(of: "\n  | HTTP 4").count, 1)
  }

  @Test(.needsNamespaces) func aPassingRunPrintsAtMostEightLines() throws {
    let project = try ProjectFolder(services: "client: {command: sleep infinity, ports: ['80:80']}")
    for words in ["simulate --run 'client: true'", "replay"] {
      let (code, text) = try project.eddy(words)
      let count: Int = text.count(where: { $0 == "\n" })
      expectEqual(code, 0, "\(text)")
      expectAtMost(count, 8, "\(text)")
      expectLacks(text, "note:")
    }
    try expectContains(project.text(of: "store/latest/index.html"), "ignored keys: ports")
    try expectContains(project.eddy("replay --verbose").text, "ignored keys: ports")
  }

  @Test(.needsNamespaces) func aFailedSuiteIsShownByItsNameAndWithoutColors() throws {
    let project = try ProjectFolder(services: "app: {command: sleep infinity, volumes: ['./suite:/suite']}")
    try project.writeScript("suite", #"printf '\033[1;31mERROR\033[0m got 5\n'; exit 1"#)
    var texts: [String] = []
    for words in ["simulate --run 'app: /suite' --junit j.xml --sarif s.json", "logs"] {
      texts.append(try project.eddy(words).text)
    }
    for path in ["j.xml", "s.json", "store/latest/index.html"] { texts.append(try project.text(of: path)) }
    for text in texts {
      expectContains(text, "ERROR got 5")
      expectLacks(text, "[1;31m")
      expectLacks(text, "singleton_driver")
    }
  }

  @Test func aTerminalGetsColorsAndProgress() throws {
    let text = try onTerminal(Self.failingRun)
    expectContains(text, "\u{1B}[1;31mFAILED\u{1B}[0m  lost: ")
    expectContains(text, "\u{1B}[1;31mInvalid:\u{1B}[0m ")
    expectContains(text, "simulating seed 0")
    try expectContains(onTerminal(["-h"]), "\u{1B}[1mUsage:\u{1B}[0m")
  }

  @Test(arguments: ["NO_COLOR=1", "TERM=dumb"]) func colorsCanBeTurnedOff(variable: String) throws {
    let text = try onTerminal(Self.failingRun, environment: [variable])
    expectContains(text, "FAILED  lost: ")
    expectLacks(text, "\u{1B}[0m")
  }

  @Test func aPipeGetsNoEscapeSequences() throws {
    try expectLacks(piped(Self.failingRun), "\u{1B}")
  }

  @Test func quotedOutputGetsNoColor() {
    expectEqual(LineStyle.colored("  | Valid: all checks passed."), "  | Valid: all checks passed.")
  }

  @Test func aSweepThatStopsEarlySaysHowManySeedsWereNotRun() throws {
    let text = try piped(Self.failingRun + ["--seeds", "1..1000", "--until-failure", "--jobs", "1"])
    let summary = "\n1 of 1000 seeds, 1 failing (stopped at the first failure; 999 seeds were not run)\n"
    expectContains(text, summary)
  }

  @Test func aSweepThatStoppedEarlyResumesWithTheSeedsThatWereNotRun() throws {
    let sweep = Self.failingRun + ["--seeds", "1..40", "--jobs", "1"]
    let resumable = sweep + ["--until-failure", "--findings", "found.jsonl"]
    try expectContains(piped(resumable), "\n1 of 40 seeds, 1 failing")
    try expectContains(piped(["summary", "found.jsonl"]), "not run: 2..40")
    try expectContains(piped(resumable), "\n2 of 40 seeds, 2 failing (stopped after a failure; 38 seeds")
  }
}
