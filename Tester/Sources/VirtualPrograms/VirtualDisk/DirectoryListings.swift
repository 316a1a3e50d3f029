import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
package import EddyVirtualKernel

/// Answers getdents(2) in the order of the names. The real order depends on the file system and its hash seed.
///
/// **Design.** A file position stands for the name after which a listing continues, so it stays valid while files come and go.
/// The real open file keeps the position, so lseek(2), dup(2) and fork(2) need no model.
package final class DirectoryListings {
  /// The position after the last entry.
  private static let end = Int(Int32.max) - 1

  private let numbers: FileNumbers
  /// The name that each position stands for, and the reverse.
  private var names: [[UInt8]] = [[]]
  private var positions: [[UInt8]: Int] = [:]
  /// The sorted entries of the directories whose latest listing is incomplete.
  private var unfinished: [FileID: [DirectoryEntry]] = [:]

  init(_ numbers: FileNumbers) { self.numbers = numbers }

  /// Returns the result of a call. Nil if Linux must answer it.
  package func answer(_ call: Syscall, mounts: [MountEntry], on host: any DiskHost, _ process: VirtualProcess)
    -> Int?
  {
    guard let buffer = call.listingBuffer else { return nil }
    return host.withDuplicate(of: call.fd, in: process) { (fd: Int32) -> Int? in
      guard let status = FileStatus(of: fd), status.isDirectory else { return nil }
      let start = Int(eddy_descriptor_advance(fd, 0))
      if start == Self.end { return 0 }
      guard eddy_directory_is_ordinary(fd, Int64(Self.end)) else { return nil }
      guard names.indices.contains(start) else { return 0 }
      var next: Int = start
      defer { eddy_directory_seek(fd, Int64(next)) }
      do throws(Errno) {
        var (entries, isLast) = try page(of: fd, status.id, at: start, room: buffer.count)
        if entries.isEmpty { return isLast ? 0 : ErrorNumber.EINVAL.result }
        numbers.replace(in: &entries, of: fd, status, mounts: mounts)
        var bytes: [UInt8] = []
        for (index, entry) in entries.enumerated() {
          next = isLast && index == entries.count - 1 ? Self.end : position(after: entry.name)
          entry.append(to: &bytes, next: next, for: call.number)
        }
        if bytes.withUnsafeBytes({ host.write(process, at: buffer.address, $0) }) { return bytes.count }
        next = start
        return ErrorNumber.EFAULT.result
      } catch {
        return -Int(error.code)
      }
    } ?? nil
  }

  private func position(after name: [UInt8]) -> Int {
    if let known = positions[name] { return known }
    positions[name] = names.count
    names.append(name)
    return names.count - 1
  }

  /// The entries at a position that fit into `room` bytes.
  private func page(of fd: Int32, _ id: FileID, at start: Int, room: Int) throws(Errno) -> (
    [DirectoryEntry], isLast: Bool
  ) {
    let earlier: [DirectoryEntry]? = start == 0 ? nil : unfinished[id]
    let all: [DirectoryEntry]
    if let earlier { all = earlier } else { all = try Self.sortedEntries(of: fd) }
    var (low, high) = (0, all.count)
    while low < high {
      let middle: Int = (low + high) / 2
      if names[start].lexicographicallyPrecedes(all[middle].name) { high = middle } else { low = middle + 1 }
    }
    unfinished[id] = all
    var entries: [DirectoryEntry] = []
    var room: Int = room
    for entry in all[low...] where earlier == nil || !eddy_directory_lacks(fd, entry.name + [0]) {
      room -= entry.length
      guard room >= 0 else { return (entries, false) }
      entries.append(entry)
    }
    unfinished[id] = nil
    return (entries, true)
  }

  private static func sortedEntries(of fd: Int32) throws(Errno) -> [DirectoryEntry] {
    let reader: Int32 = try Errno.check(eddy_directory_reopen(fd))
    defer { _ = Descriptor(owning: reader) }
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 15, alignment: 8)
    defer { buffer.deallocate() }
    var entries: [DirectoryEntry] = []
    while true {
      let count = Int(try Errno.check(eddy_directory_read(reader, buffer.baseAddress!, buffer.count)))
      if count == 0 { return entries.sorted { $0.name.lexicographicallyPrecedes($1.name) } }
      var offset = 0
      while offset < count {
        let entry = DirectoryEntry(UnsafeRawBufferPointer(rebasing: buffer[offset..<count]))
        entries.append(entry)
        offset += entry.length
      }
    }
  }
}
