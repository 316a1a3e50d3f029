import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyRun
import EddyVirtualDisk

/// The file into which a node's programs write their assertions, operations and other events.
///
/// The file is emptied after each turn of a thread. So each line has its writer and its time, and it does not matter that
/// SDKs truncate the file when they start, or write at their own offsets. A program may also remove or replace the file.
final class EventFile {
  /// A longer line is cut.
  private static let longestLine = 16 << 20
  private static let permissions: UInt32 = 0o666

  /// The directory as this process reaches it, and as the programs see it.
  private let directory: (outer: String, inner: String)
  var innerDirectory: String { directory.inner }
  /// Whether the directory is removed with this object.
  private var isTemporary = false
  private let openDirectory: Descriptor
  private let path: String
  private var current: (file: RealFile, id: FileID?)
  /// Earlier files of that name that programs may still have open.
  private var replaced: [(file: RealFile, id: FileID?)] = []
  /// The beginnings of lines, by the ids of their processes.
  private var unfinished: [Int32: [UInt8]] = [:]
  private var misplaced: Set<String> = []
  /// The processes of the node.
  var processes: () -> [Int32] = { [] }
  /// Called with the reason when lines may have been lost.
  var lostLines: (String) -> Void = { _ in }

  /// - Parameters:
  ///   - outer: The path by which this process reaches the node's directory.
  ///   - inner: The path by which the programs reach it.
  init(in outer: String, seenAs inner: String) throws(Errno) {
    directory = (outer, inner)
    path = "\(outer)/sdk.jsonl"
    current = try Self.open(path, in: directory)
    openDirectory = try FileSystem.open(outer, for: .read)
  }

  /// A file in a new directory of the host, for a node without namespaces.
  static func temporary() throws(Errno) -> EventFile {
    // The path has the same length in every run.
    let directory = "/tmp/eddy-output-\(String(try System.entropy() | 1 << 63, radix: 16))"
    try FileSystem.makeDirectories(directory)
    let file = try EventFile(in: directory, seenAs: directory)
    file.isTemporary = true
    return file
  }

  deinit { if isTemporary { try? FileSystem.removeTree(directory.outer) } }

  /// Entries `NAME=VALUE` with the variables by which programs find the file, instead of others with these names.
  func environment(added entries: [String]) -> [String] {
    let variables = [
      ("ANTITHESIS_OUTPUT_DIR=", ""), ("ANTITHESIS_SDK_LOCAL_OUTPUT=", "/sdk.jsonl"),
      ("ANTITHESIS_STOP_FAULTS=", "/stop-faults"),
    ]
    // An adapter gives its server only the variables that this one names.
    let forwarded: String = variables.map { " " + $0.0.dropLast() }.joined()
    return entries.filter { entry in !variables.contains { entry.hasPrefix($0.0) } }
      .map { $0.hasPrefix(ProgramLaunch.givenNames + "=") ? $0 + forwarded : $0 }
      + variables.map { $0 + directory.inner + $1 }
  }

  /// Opens the file. Creates it and the script `stop-faults` if they are missing.
  private static func open(_ path: String, in directory: (outer: String, inner: String)) throws(Errno) -> (
    RealFile, FileID?
  ) {
    let script = """
      #!/bin/sh
      case $1 in ''|.|*[!0-9.]*|*.*.*) echo "usage: $0 SECONDS" >&2; exit 2;; esac
      echo "{\\"eddy_stop_faults\\": \\"$1\\"}" >> \(directory.inner)/sdk.jsonl

      """
    if case let stopFaults = "\(directory.outer)/stop-faults", FileStatus(stopFaults) == nil {
      try RealFile(creating: stopFaults, permissions: 0o755).write(Array(script.utf8), at: 0)
    }
    if FileStatus(path) == nil { _ = try RealFile(creating: path, permissions: permissions) }
    return (try RealFile(path, writes: true), FileStatus(path)?.id)
  }

  /// Takes the lines that a process has completed, each with its newline. No program of the node may be running.
  ///
  /// - Parameter hasEnded: Whether the process has ended: then its last line needs no newline.
  func take(from process: Int32, hasEnded: Bool) -> [UInt8] {
    let written = takeWritten()
    guard !written.isEmpty || hasEnded else { return [] }
    let newline = UInt8(ascii: "\n")
    var bytes = unfinished.removeValue(forKey: process) ?? []
    let known = bytes.count
    bytes += written
    let end = bytes[known...].lastIndex(of: newline).map { $0 + 1 } ?? 0
    guard end < bytes.count else { return bytes }
    if hasEnded || bytes.count - end > Self.longestLine || EventLine.isWholeObject(bytes[end...]) {
      return bytes + [newline]
    }
    unfinished[process] = end == 0 ? bytes : Array(bytes[end...])
    return Array(bytes[..<end])
  }

  /// Empties the files, and returns what they held.
  private func takeWritten() -> [UInt8] {
    var bytes = replaced.flatMap { empty($0.file, size: $0.file.size) }
    let status = FileStatus("sdk.jsonl", in: openDirectory)
    if let status, status.id == current.id {
      // The C++ SDK sets the mode to 644, which would lock out the other users of the service.
      if status.permissions & 0o777 != Self.permissions { _ = eddy_file_set_mode(path, Self.permissions) }
      return bytes + empty(current.file, size: Int(status.size))
    }
    bytes += empty(current.file, size: current.file.size)
    reopen(after: status)
    return bytes + empty(current.file, size: current.file.size)
  }

  private func empty(_ file: RealFile, size: Int) -> [UInt8] {
    guard size > 0 else { return [] }
    defer { try? file.resize(to: 0) }
    // Zeros lie before what a program writes at its own offset.
    return file.differences(in: 0..<size).flatMap { file.read($0).filter { $0 != 0 } }
  }

  /// Follows the name to a new file.
  ///
  /// - Parameter status: What has the name now.
  private func reopen(after status: FileStatus?) {
    if status?.isRegular == false {
      lostLines("a program replaced sdk.jsonl with something that is not a regular file")
      try? FileSystem.removeTree(path)
    }
    do throws(Errno) {
      let next = try Self.open(path, in: directory)
      let open = Set(processes().flatMap(OpenDescriptor.all).compactMap(\.file))
      replaced = (replaced + [current]).filter { $0.id.map(open.contains) ?? false }
      current = next
    } catch {
      lostLines("sdk.jsonl could not be reopened: \(error)")
    }
  }

  /// The names of other JSON files in the directory that contain assertions, each only once. They are not read.
  func takeMisplacedFiles() -> [String] {
    let names = ((try? FileSystem.entries(of: directory.outer)) ?? []).sorted().filter { name in
      guard name != "sdk.jsonl", name.contains(".json"), !misplaced.contains(name),
        case let path = "\(directory.outer)/\(name)", FileStatus(path)?.isRegular == true,
        let file = try? RealFile(path, writes: false)
      else { return false }
      return file.read(0..<min(file.size, 4_096)).firstRange(of: "antithesis_assert".utf8) != nil
    }
    misplaced.formUnion(names)
    return names
  }

  /// All processes were killed.
  func forgetUnfinishedLines() { unfinished = [:] }
}
