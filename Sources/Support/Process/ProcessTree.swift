import CEddyProcess
package import EddyEventLoop

/// The processes that a process has started, and those that they have started, as they are now.
///
/// The keepers of its programs do not count; see ``KeptProgram``.
package struct ProcessTree {
  package private(set) var ids: [Int32] = []
  package var count: Int { ids.count }
  /// The memory that they have in use, in bytes. Pages that several share count for each.
  package private(set) var residentMemory = 0

  /// - Complexity: O(processes of this machine).
  package init(below root: Int32) throws(Errno) {
    var children: [Int32: [Int32]] = [:]
    var keepers: Set<Int32> = []
    for process in try FileSystem.entries(of: "/proc").compactMap(Int32.init) {
      guard let (parent, name) = Self.parentAndName(of: process) else { continue }
      children[parent, default: []].append(process)
      if parent == root, name == EDDY_KEEPER_NAME { keepers.insert(process) }
    }
    var rest = (children[root] ?? []).flatMap { keepers.contains($0) ? children[$0] ?? [] : [$0] }
    while let process = rest.popLast() {
      ids.append(process)
      residentMemory += System.residentMemory(of: process)
      rest += children[process] ?? []
    }
  }

  /// Nil if the process has ended meanwhile.
  private static func parentAndName(of process: Int32) -> (Int32, String)? {
    guard let bytes = try? FileSystem.bytes(of: "/proc/\(process)/stat", limit: 4096),
      // The name, in parentheses, may contain anything.
      let start = bytes.firstIndex(of: UInt8(ascii: "(")), let end = bytes.lastIndex(of: UInt8(ascii: ")"))
    else { return nil }
    let words = bytes[end...].split(separator: UInt8(ascii: " "))
    guard words.count > 2, let parent = Int32(String(decoding: words[2], as: UTF8.self)) else { return nil }
    return (parent, String(decoding: bytes[(start + 1)..<end], as: UTF8.self))
  }
}
