import EddyEventLoop
import EddyProcess
import EddyText
import EddyVirtualDisk

/// The files that a run's nodes have written, from the end of the run until the run is stored.
package final class KeptData {
  /// What a copy contains.
  package struct Summary {
    package var fileCount = 0
    /// The files that would have exceeded a limit, and the files that could not be copied.
    package var oversized: [String] = []
    package var failed: [String] = []
  }

  private static let entryLimit = 20_000

  private var directory: DataDirectory?

  package init() {}

  /// Forgets the files of a run that is not going to be stored.
  package func discard() { directory = nil }

  /// Moves a run's files aside, so that reruns can use the same path as the run.
  func take(_ source: DataDirectory) {
    guard source.exists else { return }
    if directory?.isInherited == true { directory = nil }
    let target = directory ?? DataDirectory(prefix: source.prefix)
    target.empty()
    directory = target.exists && (try? FileSystem.rename(source.path, to: target.path)) != nil ? target : nil
  }

  /// Copies and then forgets the regular files, and the symbolic links that stay inside their directory. Volumes come first, then small
  /// files. The copies belong to the user, so that `tar` and `rm -r` work on them.
  ///
  /// - Parameter limit: The most bytes to write. Holes and runs of zeros do not count.
  package func copy(to target: String, limit: Int) -> Summary {
    var summary = Summary()
    defer { directory = nil }
    guard let source = directory?.path, limit > 0 else { return summary }
    var remaining = limit
    var copies: [String] = []
    defer { for path in copies { MaskedFile.mask(data: path) } }
    for (name, status) in entries(below: source, &summary) {
      let (from, to) = ("\(source)/\(name)", "\(target)/\(Secrets.known.mask(name, .data))")
      do throws(Errno) {
        if status.isRegular {
          guard let size = try Self.copyFile(from, to: to, status, limit: remaining) else {
            summary.oversized.append(name)
            continue
          }
          copies.append(to)
          remaining -= size
        } else if status.isDirectory {
          try FileSystem.makeDirectories(to)
          continue
        } else {
          try Self.copyLink(from, to: to, within: source)
        }
        summary.fileCount += 1
      } catch {
        summary.failed.append(name)
      }
    }
    return summary
  }

  /// The regular files and the links whose content the run has written, by their relative paths, in the order in which they are copied.
  private func entries(below root: String, _ summary: inout Summary) -> [(name: String, status: FileStatus)] {
    var found: [(name: String, status: FileStatus)] = []
    var originals = OriginalFiles(in: root)
    var directories = [""]
    while let parent = directories.popLast() {
      guard found.count < Self.entryLimit else {
        summary.oversized.append(parent)
        continue
      }
      let entries = try? FileSystem.entries(of: "\(root)/\(parent)")
      if entries == nil { summary.failed.append(parent) }
      // A server may need the empty directories of its volume.
      if entries == [], Self.isInVolume(parent), let status = FileStatus("\(root)/\(parent)"),
        !originals.isMountPoint(status)
      {
        found.append((parent, status))
      }
      for entry in entries ?? [] {
        let name = parent + entry
        guard !Self.isEddysFile(name) else { continue }
        guard let status = FileStatus("\(root)/\(name)") else {
          summary.failed.append(name)
          continue
        }
        if status.isDirectory { directories.append(name + "/") }
        guard status.isRegular || status.kind == .symbolicLink else { continue }
        switch originals.content(of: "\(root)/\(name)", status) {
        case .written: found.append((name, status))
        case .unknown: summary.failed.append(name)
        case .original: break
        }
      }
    }
    func rank(_ entry: (name: String, status: FileStatus)) -> (Int, Int, String) {
      (Self.isInVolume(entry.name) ? 0 : 1, entry.status.size, entry.name)
    }
    found.sort { rank($0) < rank($1) }
    summary.oversized += found.dropFirst(Self.entryLimit).map(\.name)
    return Array(found.prefix(Self.entryLimit))
  }

  /// Whether Eddy or overlayfs has made a file, and not a program.
  private static func isEddysFile(_ name: String) -> Bool {
    let names = name.pathNames
    guard names.count > 2, names[1].hasPrefix("files") else { return name == "@work" }
    // Without root, each top-level directory has its own layer, such as `files@tmp`.
    let path = (names[1].split(separator: "@").dropFirst().map(String.init) + names.dropFirst(2)).joined(
      separator: "/")
    return ["tmp/eddy-output", "usr/local/bin/eddy-ctl"].contains(path)
  }

  private static func isInVolume(_ name: String) -> Bool {
    name.pathNames.count > 2 && name.pathNames[1] == "volumes"
  }

  /// Returns the number of bytes written. Nil if the file has more than `limit` bytes of data.
  private static func copyFile(_ source: String, to target: String, _ status: FileStatus, limit: Int)
    throws(Errno)
    -> Int?
  {
    let file = try RealFile(source)
    let parts = file.differences(in: 0..<status.size)
    let size = parts.reduce(0) { $0 + $1.count }
    guard size <= limit else { return nil }
    try FileSystem.makeDirectories(Paths.folder(of: target))
    let copy = try RealFile(creating: target, permissions: status.permissions & 0o755 | 0o600)
    for part in parts { try copy.write(file.read(part), at: part.lowerBound) }
    try copy.resize(to: status.size)
    return size
  }

  /// A link that leads out of `root` would make `tar -h` pack a file of the host.
  private static func copyLink(_ source: String, to target: String, within root: String) throws(Errno) {
    let destination = try FileSystem.targetOfLink(source)
    let isInside = Paths.real(source)?.path(below: Paths.real(root) ?? root) != nil
    guard !destination.isAbsolute, isInside || !destination.pathNames.contains("..") else {
      throw .notPermitted
    }
    try FileSystem.makeDirectories(Paths.folder(of: target))
    try FileSystem.link(target, to: Secrets.known.mask(destination, .data))
  }
}
