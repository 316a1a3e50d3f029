import CEddyProcess
package import EddyEventLoop

/// The processes that a process has started, and those that they have started, as they are now.
///
/// The forks of this program that only keep or confine another program do not count; see ``KeptProgram``.
package struct ProcessTree {
  /// The fields of `/proc/PID/stat`.
  private struct Status {
    let name: String
    /// Whether it runs, or waits for a CPU or a disk.
    let isBusy: Bool
    let parent: Int32
    /// With those of the children that it has waited for.
    let ticks: Int

    /// Nil if the process has ended meanwhile.
    init?(in directory: String) {
      guard let bytes = try? FileSystem.bytes(of: "\(directory)/stat", limit: 4096),
        // The name, in parentheses, may contain anything.
        let start = bytes.firstIndex(of: UInt8(ascii: "(")), let end = bytes.lastIndex(of: UInt8(ascii: ")"))
      else { return nil }
      let words: [String] = bytes[end...].split(separator: UInt8(ascii: " ")).prefix(16).map {
        String(decoding: $0, as: UTF8.self)
      }
      guard words.count == 16, let parent = Int32(words[2]) else { return nil }
      name = String(decoding: bytes[(start + 1)..<end], as: UTF8.self)
      (isBusy, self.parent) = (words[1] == "R" || words[1] == "D", parent)
      ticks = words[12...].reduce(0) { $0 + (Int($1) ?? 0) }
    }
  }

  private static let tick: Duration = .milliseconds(10)

  package private(set) var ids: [Int32] = []
  package var count: Int { ids.count }
  /// The memory that they have in use, in bytes. Pages that several share count for each.
  package private(set) var residentMemory = 0
  /// With that of the root.
  package private(set) var cpuTime: Duration = .zero
  /// Whether no thread, not even of the root, wants a CPU.
  package private(set) var isAsleep: Bool = true

  /// - Complexity: O(processes of this machine).
  package init(below root: Int32) throws(Errno) {
    var children: [Int32: [Int32]] = [:]
    var statuses: [Int32: Status] = [:]
    for process in try FileSystem.entries(of: "/proc").compactMap(Int32.init) {
      guard let status = Status(in: "/proc/\(process)") else { continue }
      children[status.parent, default: []].append(process)
      statuses[process] = status
    }
    var rest: [Int32] = [root]
    while let process = rest.popLast() {
      guard let status = statuses.removeValue(forKey: process) else { continue }
      rest += children[process] ?? []
      cpuTime += Self.tick * status.ticks
      isAsleep = isAsleep && !status.isBusy && !Self.hasBusyThread(process)
      guard process != root, !Self.isHelper(process, named: status.name) else { continue }
      ids.append(process)
      residentMemory += System.residentMemory(of: process)
    }
  }

  private static func hasBusyThread(_ process: Int32) -> Bool {
    let threads: [String] = (try? FileSystem.entries(of: "/proc/\(process)/task")) ?? []
    return threads.contains { Status(in: "/proc/\(process)/task/\($0)")?.isBusy == true }
  }

  private static func isHelper(_ process: Int32, named name: String) -> Bool {
    guard name == EDDY_KEEPER_NAME || name == "init" else { return false }
    let own: UInt64? = FileStatus("/proc/self/exe", followsLink: true)?.inode
    return FileStatus("/proc/\(process)/exe", followsLink: true)?.inode == own
  }
}
