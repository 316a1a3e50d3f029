import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
package import EddyRun
import EddyVirtualKernel

/// The files of a disk in one crash state, as a tree in a ``BlobFile``.
package struct DiskSnapshot {
  /// An entry of a directory.
  struct Entry {
    static let fieldCount: Int = 8

    var name: BlobID
    var kind: FileKind
    /// The entries of a directory, the ``FilePages`` of a file, or the target of a symbolic link.
    var content: BlobID = 0
    var permissions, owner, group: UInt32
    /// The path of an earlier name of the same file; 0 if there is none.
    var hardLink: BlobID = 0
    /// Whether the run has neither changed nor moved the file, so that each run starts with it.
    var isOriginal: Bool = false
  }

  /// A regular file or a symbolic link.
  package struct File {
    package let content: BlobID
    fileprivate let isLink: Bool
  }

  private let root: BlobID
  private let blobs: BlobFile

  package init(_ root: BlobID, in blobs: BlobFile) { (self.root, self.blobs) = (root, blobs) }

  /// By their paths, which begin with a slash.
  package var files: [String: File] {
    var found: [String: File] = [:]
    for (path, entry) in allEntries where entry.kind != .directory && entry.content != 0 {
      found[path] = File(content: entry.content, isLink: entry.kind == .symbolicLink)
    }
    return found
  }

  /// The files and directories that only their owner may read.
  package var privatePaths: Set<String> {
    Set(allEntries.filter { $0.entry.permissions & 0o044 == 0 }.map(\.path))
  }

  private var allEntries: [(path: String, entry: Entry)] {
    var found: [(path: String, entry: Entry)] = []
    var directories: [(String, BlobID)] = [("", root)]
    while let (path, id) = directories.popLast() {
      for (name, entry) in entries(of: id) {
        found.append(("\(path)/\(name)", entry))
        if entry.kind == .directory { directories.append(("\(path)/\(name)", entry.content)) }
      }
    }
    return found
  }

  /// What ``SnapshotWriter/saveTimes()`` has saved.
  func times(_ id: BlobID) -> [(path: String, times: StatusResult.Times)] {
    let numbers: [Int] = blobs.numbers(of: id)
    return stride(from: 0, to: numbers.count, by: 5).map {
      var times = StatusResult.Times(numbers[$0 + 1])
      (times.modification, times.change, times.birth) = (numbers[$0 + 2], numbers[$0 + 3], numbers[$0 + 4])
      return (text(of: numbers[$0]), times)
    }
  }

  /// The content of a file of any snapshot in the same ``BlobFile``, or the target of a link.
  package func bytes(of file: File) -> [UInt8] {
    file.isLink ? blobs.bytes(of: file.content) : FilePages(file.content, in: blobs).bytes
  }

  package func size(of file: File) -> Int {
    file.isLink ? bytes(of: file).count : FilePages(file.content, in: blobs).size
  }

  private func text(of id: BlobID) -> String { String(decoding: blobs.bytes(of: id), as: UTF8.self) }

  private func entries(of id: BlobID) -> [(name: String, entry: Entry)] {
    let numbers: [Int] = blobs.numbers(of: id)
    return stride(from: 0, to: numbers.count, by: Entry.fieldCount).map {
      let entry = Entry(fields: Array(numbers[$0..<$0 + Entry.fieldCount]))
      return (text(of: entry.name), entry)
    }
  }

  /// Gives these files to a directory that is as a run finds it.
  func restore(at path: String) throws(Errno) { try restore(root, at: path, root: path) }

  private func restore(_ id: BlobID, at directory: String, root: String) throws(Errno) {
    let wanted: [(name: String, entry: Entry)] = entries(of: id)
    // A name that is not UTF-8 is in no state. A run that changes it is inexact.
    let existing: Set<String> = Set(
      try FileSystem.entries(of: directory).filter { FileStatus("\(directory)/\($0)") != nil })
    for name in existing.subtracting(wanted.map(\.name)) { try FileSystem.removeTree("\(directory)/\(name)") }
    for (name, entry) in wanted {
      let path: String = "\(directory)/\(name)"
      let status: FileStatus? = existing.contains(name) ? FileStatus(path) : nil
      let isKept: Bool = status?.kind == entry.kind && (entry.isOriginal || entry.kind == .directory)
      if !isKept {
        if status != nil { try FileSystem.removeTree(path) }
        try create(entry, at: path, root: root)
      }
      if entry.kind == .directory { try restore(entry.content, at: path, root: root) }
      if !isKept || status?.permissions != entry.permissions || status?.owner != entry.owner {
        try Errno.check(eddy_disk_set_access(path, entry.permissions, entry.owner, entry.group))
      }
    }
  }

  private func create(_ entry: Entry, at path: String, root: String) throws(Errno) {
    guard entry.hardLink == 0 else {
      return try FileSystem.hardLink(path, to: root + text(of: entry.hardLink))
    }
    switch entry.kind {
    case .directory: try FileSystem.makeDirectories(path)
    case .symbolicLink: try FileSystem.link(path, to: text(of: entry.content))
    case .regular:
      try FilePages(entry.content, in: blobs).write(into: RealFile(creating: path, permissions: 0o600))
    case .fifo, .device: try Errno.check(eddy_disk_make_special(path, entry.kind == .fifo))
    }
  }
}

extension DiskSnapshot.Entry {
  init(name: BlobID, _ status: FileStatus) {
    self.init(
      name: name, kind: status.kind, permissions: status.permissions, owner: status.owner, group: status.group
    )
  }

  fileprivate init(fields: [Int]) {
    self.init(
      name: fields[0], kind: FileKind(mode: UInt32(fields[1])), content: fields[2],
      permissions: UInt32(fields[3]), owner: UInt32(fields[4]), group: UInt32(fields[5]), hardLink: fields[6],
      isOriginal: fields[7] == 1)
  }

  var fields: [Int] {
    [
      name, Int(kind.rawValue), content, Int(permissions), Int(owner), Int(group), hardLink,
      isOriginal ? 1 : 0,
    ]
  }
}
