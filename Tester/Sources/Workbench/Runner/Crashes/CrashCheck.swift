import EddyHistory
import EddyProcess
import EddyTiming
import EddyVerdicts
import EddyVirtualDisk
import EddyVirtualProcesses

/// Concludes the record of a run of `eddy crash` with the result of its check.
struct CrashCheck {
  /// Nil until the files that the command changes are known.
  let rule: FileRule?
  /// Whether `--after` decides. The rule then only describes the files.
  let hasUsersCheck: Bool
  /// The saved state that the run stands for; nil if the run's own disk has the files.
  let playback: Playback?
  /// The directory of that disk.
  let volumes: String

  func conclude(_ record: inout TestRecord, at now: Instant) {
    if let rule, !hasUsersCheck {
      let saved: [String: DiskSnapshot.File] = playback?.snapshot.files ?? [:]
      return record.commands.append(rule.check(at: now, saved: saved) { content(of: $0, among: saved) })
    }
    guard let index = record.commands.lastIndex(where: \.isFinal),
      let failure = record.commands[index].failure,
      record.commands.contains(where: { $0.isDriver && $0.ending == .killed })
    else { return }
    // What a check prints differs with each damaged byte, so it cannot tell bugs apart.
    let output: [String] = record.commands[index].output
    var story: String = "After the crash, the check \(failure):".quoting(output)
    if output.isEmpty {
      let saved: [String: DiskSnapshot.File] = playback?.snapshot.files ?? [:]
      let files: String? = rule?.summary { content(of: $0, among: saved) }
      story = "After the crash, the check \(failure), and printed nothing.\(files.map { " \($0)" } ?? "")"
    }
    record.commands[index].finding = CommandRun.Finding(
      name: "failed-check", detail: "", story: story, messages: [])
  }

  /// The bytes of a file or the target of a link; nil if it is missing.
  private func content(of path: String, among saved: [String: DiskSnapshot.File]) -> [UInt8]? {
    if let playback { return saved[path].map(playback.snapshot.bytes) }
    return switch FileStatus(volumes + path)?.kind {
    case .symbolicLink: try? FileSystem.targetOfLink(bytes: Array((volumes + path).utf8))
    case .regular: (try? RealFile(volumes + path)).map { $0.read(0..<$0.size) }
    default: nil
    }
  }
}
