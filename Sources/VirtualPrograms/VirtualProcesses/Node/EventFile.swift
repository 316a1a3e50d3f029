import EddyEventLoop
import EddyProcess

/// The file into which a node's programs write their assertions, operations and other events.
///
/// It is emptied after each turn of a thread. So each line has its writer and its instant, and it does not matter that SDKs
/// empty the file when they start, or write at their own positions.
final class EventFile {
  /// The folder as the programs see it.
  private static let folder = "/tmp/eddy-output"
  /// A longer line is cut.
  private static let longestLine = 16 << 20

  private static let variables = [
    ("ANTITHESIS_OUTPUT_DIR=", folder), ("ANTITHESIS_SDK_LOCAL_OUTPUT=", "\(folder)/sdk.jsonl"),
    ("ANTITHESIS_STOP_FAULTS=", "\(folder)/stop-faults"),
  ]

  /// Entries `NAME=VALUE` with the variables by which programs find the file, in place of others of their names.
  static func environment(added entries: [String]) -> [String] {
    entries.filter { entry in !variables.contains { entry.hasPrefix($0.0) } } + variables.map { $0 + $1 }
  }

  private static let stopFaults = """
    #!/bin/sh
    case $1 in ''|.|*[!0-9.]*|*.*.*) echo "usage: $0 SECONDS" >&2; exit 2;; esac
    echo "{\\"eddy_stop_faults\\": \\"$1\\"}" >> \(folder)/sdk.jsonl

    """

  private let file: RealFile
  /// The beginnings of lines, by the ids of their processes.
  private var unfinished: [Int32: [UInt8]] = [:]

  /// - Parameter folder: The path by which this process reaches the node's folder.
  init(in folder: String) throws(Errno) {
    for (name, text, permissions) in [("sdk.jsonl", "", 0o666), ("stop-faults", Self.stopFaults, 0o755)] {
      try RealFile(creating: "\(folder)/\(name)", permissions: UInt32(permissions)).write(
        Array(text.utf8), at: 0)
    }
    file = try RealFile("\(folder)/sdk.jsonl", writes: true)
  }

  /// Takes the lines that a process has completed, each with its newline. No program of the node may be running.
  ///
  /// - Parameter hasEnded: Whether the process has ended: then its last line needs no newline.
  func take(from process: Int32, hasEnded: Bool) -> [UInt8] {
    let (size, newline) = (file.size, UInt8(ascii: "\n"))
    guard size > 0 || hasEnded else { return [] }
    var bytes = unfinished.removeValue(forKey: process) ?? []
    let known = bytes.count
    // Zeros lie before what a program writes at its own position.
    for part in file.differences(in: 0..<size) { bytes += file.read(part).filter { $0 != 0 } }
    if size > 0 { try? file.resize(to: 0) }
    let end = bytes[known...].lastIndex(of: newline).map { $0 + 1 } ?? 0
    guard end < bytes.count else { return bytes }
    if hasEnded || bytes.count - end > Self.longestLine { return bytes + [newline] }
    unfinished[process] = end == 0 ? bytes : Array(bytes[end...])
    return Array(bytes[..<end])
  }

  /// All processes were killed.
  func forgetUnfinishedLines() { unfinished = [:] }

  /// Whether a line of a program's output is meant as an event too.
  static func isEvent(_ line: UnsafeRawBufferPointer) -> Bool {
    guard line.first == UInt8(ascii: "{") else { return false }
    let key = line.dropFirst().drop { $0 == UInt8(ascii: " ") }
    return key.starts(with: #""eddy_operation""#.utf8) || key.starts(with: #""antithesis_"#.utf8)
  }
}
