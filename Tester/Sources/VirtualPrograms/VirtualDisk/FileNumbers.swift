import EddyEventLoop
import EddyProcess
import EddyVirtualKernel

/// The device and inode numbers that programs see.
///
/// **Design.** The real numbers depend on the host's file systems and on what other programs have created there. Each device
/// and each file gets the next free number when a program of the run first sees it. So equal numbers still mean the same
/// file, and a mount point still has another device than its parent. Pipes, sockets and devices keep their real numbers,
/// because tools such as lsof match those against the files in `/proc`.
final class FileNumbers {
  private let realStartTime: Int
  private var inodes: [FileID: UInt64] = [:]
  private var devices: [UInt64: UInt64] = [:]
  /// Lower numbers are reserved in ext4.
  private var nextInode: UInt64 = 11
  /// 8:1, the root device in `/proc/PID/mountinfo`.
  private static let firstDevice: UInt64 = 0x801

  init(realStartTime: Int) { self.realStartTime = realStartTime }

  func inode(of file: FileID) -> UInt64 {
    if let known = inodes[file] { return known }
    nextInode += 1
    inodes[file] = nextInode
    return nextInode
  }

  func device(_ real: UInt64) -> UInt64 {
    if let known = devices[real] { return known }
    // A minor number has only 8 bits in this place, so later devices get the following major numbers.
    let next = Self.firstDevice + UInt64(devices.count)
    devices[real] = next
    return next
  }

  /// Gives a new file a new number, whether or not the host has reused the inode of a deleted file.
  func forget(_ file: FileID) { inodes[file] = nil }

  /// Replaces the inode numbers in entries of an open directory.
  func replace(in entries: inout [DirectoryEntry], of fd: Int32, _ status: FileStatus, mounts: [MountEntry]) {
    guard let directory = try? Descriptor(duplicating: fd) else { return }
    // On overlayfs, a file has the device of its layer. A directory that merges layers has one link. In any other that the
    // run has not changed, one lookup is enough, except for a file that is mounted there.
    let hasOneLayer = status.links > 1 && status.changed < realStartTime
    var device: UInt64?
    let mounted: [ArraySlice<UInt8>] = mounts.map { $0.name[...] }
    for (index, entry) in entries.enumerated() {
      let isInLayer = hasOneLayer && entry.isRegular && !mounted.contains(entry.name[...])
      if isInLayer, let device {
        entries[index].inode = inode(of: FileID(device: device, number: entry.inode))
      } else if let file = FileStatus(String(decoding: entry.name, as: UTF8.self), in: directory) {
        if isInLayer, file.inode == entry.inode { device = file.device }
        if file.kind != .fifo, file.kind != .device { entries[index].inode = inode(of: file.id) }
      } else {
        entries[index].inode = inode(of: FileID(device: status.device, number: entry.inode))
      }
    }
  }
}
