import EddyHistory
import EddyNetwork
import EddyNode
import Foundation
import TesterSupport
import Testing

/// The built executables, and the nodes in Python beside this file.
enum Files {
  private static let nodes = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Nodes")

  static func executable(_ name: String) -> String { builtProgram(name) }

  /// A file below `Examples`.
  static func example(_ path: String) -> String {
    TestPath.root.appending(path: "Examples/\(path)").standardizedFileURL.path
  }

  /// A node that runs if `python3` is on PATH, which the nodes' first lines ask for.
  static func node(_ name: String) -> String { nodes.appending(path: "\(name).py").path }
}

/// Runs a program to its end; returns its exit code and what it printed on either stream, without progress lines.
func output(of program: String, _ arguments: [String], in directory: URL? = nil) throws -> (
  code: Int32, text: String
) {
  let process = Process()
  process.executableURL = URL(filePath: program)
  process.arguments = arguments
  if let directory { process.currentDirectoryURL = directory }
  let pipe = Pipe()
  process.standardOutput = pipe
  process.standardError = pipe
  try process.run()
  let output = pipe.fileHandleForReading.readDataToEndOfFile()
  process.waitUntilExit()
  let lines = String(decoding: output, as: UTF8.self).split(separator: "\n", omittingEmptySubsequences: false)
  let text: String = lines.filter { !isProgress($0) }.joined(separator: "\n")
  return (process.terminationStatus, text)
}

/// Whether `eddy` prints this line into a pipe only because real time has passed.
private func isProgress(_ line: Substring) -> Bool {
  if line.first?.isNumber == true { return line.contains(" of virtual time after ") }
  return line.hasPrefix("sweeping: ") || line.hasPrefix("explaining: rerun ")
    || line.hasSuffix(" for the sweep report.")
}

/// Writes a file that can be executed at once, without ETXTBSY.
func writeProgram(_ text: String, to url: URL) throws {
  let descriptor = open(url.path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o755)
  try #require(descriptor >= 0, "cannot create \(url.path)")
  let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
  fchmod(descriptor, 0o755)
  _ = flock(descriptor, LOCK_EX)
  try file.write(contentsOf: Data(text.utf8))
  try file.close()
  waitUntilUnlocked(url.path)
}

/// Whether `--hosts` works on this machine.
let hasHosts = (try? output(of: "/usr/bin/unshare", ["-Urnm", "sh", "-c", ": </dev/net/tun"]).code) == 0
let withoutHosts: Comment = "no user namespaces or no /dev/net/tun"

/// Runs `eddy`.
func eddy(_ arguments: [String]) throws -> (code: Int32, text: String) {
  try output(of: Files.executable("eddy"), arguments)
}

/// The seconds after which a test assumes a hang.
let hangLimit = 300

/// Flags with which a slow machine does not change a run of `eddy test`. Later flags override them.
///
/// A late run catches up with its schedule, but skips the operations for which no client is free. With 40 clients, the
/// first 40 operations depend only on the seed, and the run waits for their replies.
let patientFlags: [String] = ["--init-timeout", "\(hangLimit)", "--concurrency", "40"]

/// A run of `eddy test`, in a directory of its own that is removed with this object.
final class WorkbenchRun {
  let directory: URL
  let process = Process()

  /// - Parameter nodeArguments: What goes to the nodes, behind `--`.
  init(_ arguments: [String], nodeArguments: [String] = []) throws {
    directory = TestPath.temporary()
    try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
    process.executableURL = URL(filePath: Files.executable("eddy"))
    let common: [String] = ["test", "--store", directory.path, "--init-timeout", "\(hangLimit)"]
    process.arguments = common + arguments + ["--"] + nodeArguments
    process.standardInput = FileHandle.nullDevice
    // Files rather than pipes, which someone would have to empty.
    process.standardOutput = try file("output")
    process.standardError = try file("errors")
  }

  /// A run of a workload on nodes in Python.
  convenience init(
    _ workload: String, on node: String, faults: [String] = [], _ arguments: String...
  ) throws {
    try self.init(
      ["-w", workload, "--bin", Files.node(node)] + patientFlags + arguments, nodeArguments: faults)
  }

  deinit {
    if process.isRunning { kill(process.processIdentifier, SIGKILL) }
    try? FileManager.default.removeItem(at: directory)
  }

  private func file(_ name: String) throws -> FileHandle {
    let url = directory.appending(path: name)
    try Data().write(to: url)
    return try FileHandle(forWritingTo: url)
  }

  func start() throws { try process.run() }

  /// Waits until `eddy` has exited.
  func end() { process.waitUntilExit() }

  /// Runs from start to end, and returns the exit code.
  func exitCode() throws -> Int32 {
    try start()
    end()
    return process.terminationStatus
  }

  /// Waits until operations are under way: with `--verbose`, a run prints their rate from the first one on.
  func waitForOperations() throws { try wait(for: "operations") { errors.contains("op/s") } }

  func wait(for what: String, until condition: () throws -> Bool) throws {
    try eventually(what, condition)
  }
}

/// A FIFO with some digits. Simulated nodes cannot leave a file on the host, but each can take a digit to learn its turn.
final class TurnCounter {
  let path: String
  private let file: Int32

  init(in directory: URL) {
    path = directory.appending(path: "turns").path
    mkfifo(path, 0o600)
    file = open(path, O_RDWR | O_CLOEXEC)
    write(file, "0123456789", 10)
  }

  deinit { close(file) }

  /// An expression in Python for whether it is the first turn.
  var isFirst: String { #"os.read(os.open("\#(path)", os.O_RDONLY | os.O_NONBLOCK), 1) == b"0""# }
}

/// Waits until `condition` holds; records an issue if it never does.
func eventually(_ what: String, _ condition: () throws -> Bool) throws {
  if try !holdsSoon(condition) { Issue.record("no sign of \(what)") }
}

/// Whether `condition` holds within ``hangLimit``.
func holdsSoon(_ condition: () throws -> Bool) rethrows -> Bool {
  for _ in 0..<(hangLimit * 50) {
    if try condition() { return true }
    usleep(20_000)
  }
  return false
}

// MARK: - What a run leaves behind

extension WorkbenchRun {
  /// The arguments that `eddy` gets.
  var arguments: [String] { process.arguments ?? [] }

  var output: String { text("output") }
  var errors: String { text("errors") }

  /// A file of the run's directory; empty if there is none.
  func stored(_ name: String) -> String { text("latest/\(name)") }

  func results() throws -> JSONValue { try JSONValue(parsing: stored("results.json")) }

  func history() throws -> History { try HistoryFile.decode(Array(stored("history.jsonl").utf8)) }

  func messages() throws -> [MessageRecord] {
    try stored("messages.jsonl").split(separator: "\n").map { try MessageRecord(parsing: Array($0.utf8)) }
  }

  /// The ids of the nodes' processes, which they log when they start.
  func nodeProcesses(_ count: Int) -> [Int32] {
    (0..<count).compactMap { node in
      let words = stored("node-logs/n\(node).log").split(whereSeparator: \.isWhitespace)
      return words.count >= 2 && words[0] == "pid" ? Int32(words[1]) : nil
    }
  }

  private func text(_ name: String) -> String {
    (try? String(contentsOf: directory.appending(path: name), encoding: .utf8)) ?? ""
  }
}

/// Whether a process runs; one that has ended and that nobody has waited for does not.
func isRunning(_ process: Int32) -> Bool {
  guard let status = try? String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8) else {
    return false
  }
  // The state follows the program's name, which stands in parentheses.
  return status[status.lastIndex(of: ")")!...].split(separator: " ")[1] != "Z"
}
