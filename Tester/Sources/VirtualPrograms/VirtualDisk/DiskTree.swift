import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess

/// The files below a node's directory. They are known by their inodes: they are renamed while they are open, and reached
/// through symbolic links.
package final class DiskTree {
  let undoStore: UndoStore
  /// The name of the service whose volumes are in the directory, each at the path that it has there; nil for other nodes.
  let service: String?
  /// The directory of a service whose files go by their relative paths.
  package var workingDirectory: String?
  let path: String
  private(set) var root: Inode?
  /// The undo store as the parent of directories that are there while names are restored.
  private let aside = Inode(FileStatus(), at: nil)
  private var inodes: [FileID: Inode] = [:]

  /// - Parameter folder: The folder that has the directory by its name.
  package init(folder: String, name: String, ofService service: String? = nil) {
    self.service = service
    path = "\(folder)/\(name)"
    undoStore = UndoStore("\(folder)/.attic-\(name)")
  }

  subscript(id: FileID) -> Inode? {
    get { inodes[id] }
    set { inodes[id] = newValue }
  }

  /// The real path; nil if the directory is not below the node's.
  func path(of place: Inode.Place) -> String? { path(of: place.directory).map { "\($0)/\(place.name)" } }

  private func path(of directory: Inode) -> String? {
    guard directory !== root, directory !== aside else { return directory === root ? path : undoStore.path }
    return directory.isRemoved ? nil : directory.place.flatMap { path(of: $0) }
  }

  /// Meets the node's directory, if it has one, when its program first starts.
  func open() { if root == nil { survey() } }

  /// Empties the node's directory.
  func removeAll() throws(Errno) {
    for name in try FileSystem.entries(of: path) { try FileSystem.removeTree("\(path)/\(name)") }
    survey()
  }

  func restore(_ snapshot: DiskSnapshot) throws(Errno) {
    try FileSystem.makeDirectories(path)
    try snapshot.restore(at: path)
    root = nil
  }

  /// What programs see in a directory. One that was removed is empty.
  ///
  /// Throws if two names differ only in their Unicode normalization, which Swift takes for one name.
  func children(of directory: Inode) throws(Errno) -> [String: Inode] {
    guard let path = path(of: directory) else { return [:] }
    var children: [String: Inode] = [:]
    for name in (try? FileSystem.entries(of: path)) ?? [] {
      guard let status = FileStatus("\(path)/\(name)") else { continue }
      let child: Inode = inode(status, at: Inode.Place(directory: directory, name: name))
      guard children.updateValue(child, forKey: name) == nil else { throw .fileExists }
    }
    return children
  }

  /// Meets everything anew, and forgets what is gone.
  func survey() {
    guard let status = FileStatus(path, followsLink: true) else { return }
    let known = inodes
    let root = root ?? Inode(status, at: nil)
    root.isRootOfService = service != nil
    (self.root, inodes) = (root, [status.id: root])
    adopt(below: root, known)
    if let id = workingDirectory.flatMap({ FileStatus(path + $0)?.id }) {
      inodes[id]?.isWorkingDirectory = true
    }
  }

  /// The inode of what has a name. The disk has all of one that it did not know.
  @discardableResult
  func inode(_ status: FileStatus, at place: Inode.Place, among known: [FileID: Inode]? = nil) -> Inode {
    let found = (known ?? inodes)[status.id]
    let inode = found ?? Inode(status, at: place)
    (inode.status, inodes[status.id]) = (status, inode)
    if known != nil {
      (inode.place, inode.isRemoved, inode.keptPath, inode.formerNames) = (place, false, nil, 0)
    }
    if status.isDirectory, found == nil || known != nil { adopt(below: inode, known) }
    return inode
  }

  private func adopt(below directory: Inode, _ known: [FileID: Inode]?) {
    guard let path = path(of: directory) else { return }
    for name in ((try? FileSystem.entries(of: path)) ?? []).sorted() {
      guard let status = FileStatus("\(path)/\(name)") else { continue }
      inode(status, at: Inode.Place(directory: directory, name: name), among: known)
    }
  }

  /// The path of a file, which may have lost its last name, or one of several.
  func path(ofFile file: Inode) -> String? {
    if let kept = file.keptPath { return kept }
    if let path = file.place.flatMap({ path(of: $0) }), FileStatus(path)?.id == file.status.id { return path }
    return nil
  }

  /// Gives each file whose last name is gone one of its others.
  func findOtherNames(of files: [Inode]) {
    let wanted = Set(files.filter { !$0.status.isDirectory && path(ofFile: $0) == nil }.map(\.status.id))
    var directories = wanted.isEmpty ? [] : [root].compactMap(\.self)
    while let directory = directories.popLast() {
      guard let path = path(of: directory) else { continue }
      for name in ((try? FileSystem.entries(of: path)) ?? []).sorted() {
        guard let status = FileStatus("\(path)/\(name)"), let inode = inodes[status.id] else { continue }
        if status.isDirectory { directories.append(inode) }
        if wanted.contains(status.id) { inode.place = Inode.Place(directory: directory, name: name) }
      }
    }
  }

  /// The disk takes a directory's entry changes up to a number.
  func commitNames(of directory: Inode, upTo number: Int) {
    let count = directory.direntChanges.prefix { $0.number <= number }.count
    releaseOldFiles(of: directory.direntChanges.prefix(count))
    directory.direntChanges.removeFirst(count)
  }

  /// The disk takes the entry changes with these numbers.
  func commitNames(of directory: Inode, numbered numbers: Set<Int>) {
    releaseOldFiles(of: directory.direntChanges.filter { numbers.contains($0.number) }[...])
    directory.direntChanges.removeAll { numbers.contains($0.number) }
  }

  private func releaseOldFiles(of changes: ArraySlice<Inode.DirentChange>) {
    for old in changes.compactMap(\.old) {
      old.formerNames -= 1
      release(old)
    }
  }

  /// Lets go of a file in the undo store, unless it may get a name back.
  func release(_ inode: Inode) {
    guard inode.formerNames == 0, let kept = inode.keptPath.take() else { return }
    try? FileSystem.remove(kept)
    guard inode.isRemoved else { return }
    (inodes[inode.status.id], inode.data, inode.mapping) = (nil, FileData(size: 0), nil)
  }
}

// MARK: - A power loss

extension DiskTree {
  /// Gives each name that has changed the meaning that the disk has.
  ///
  /// Not by undoing changes one by one: under the rules of POSIX the disk may have a later one without an earlier one. All that
  /// comes back goes to the undo store, the names are freed, and then given out.
  func restoreNames(of directories: [Inode]) throws(Errno) {
    var names: [(place: Inode.Place, meaning: Inode?)] = []
    for directory in directories {
      var seen: Set<String> = []
      for direntChange in directory.direntChanges.takeAll() where seen.insert(direntChange.name).inserted {
        names.append((Inode.Place(directory: directory, name: direntChange.name), direntChange.old))
      }
    }
    for inode in names.compactMap(\.meaning) { try setAside(inode) }
    for name in names { try free(name.place) }
    for case (let place, let inode?) in names {
      guard let path = path(of: place) else { continue }
      if let kept = inode.keptPath {
        try FileSystem.hardLink(path, to: kept)
      } else if let present = inode.place, present.directory === aside {
        // Of two directories that the disk has in each other, one stays out.
        if (try? FileSystem.rename("\(undoStore.path)/\(present.name)", to: path)) != nil {
          inode.place = place
        }
      }
    }
    undoStore.empty()
    survey()
  }

  private func setAside(_ inode: Inode) throws(Errno) {
    if inode.status.isDirectory {
      guard inode.isRemoved else { return }
      let name = try undoStore.newName()
      try Errno.check(
        eddy_disk_make_directory(
          "\(undoStore.path)/\(name)", inode.status.permissions, inode.status.owner, inode.status.group))
      guard let status = FileStatus("\(undoStore.path)/\(name)") else { return }
      (inode.status, inode.isRemoved, inodes[status.id]) = (status, false, inode)
      inode.place = Inode.Place(directory: aside, name: name)
    } else if inode.keptPath == nil, let path = path(ofFile: inode) {
      inode.keptPath = try undoStore.keep(fileAt: path)
    }
  }

  private func free(_ place: Inode.Place) throws(Errno) {
    guard let path = path(of: place), let status = FileStatus(path) else { return }
    guard status.isDirectory else { return try FileSystem.remove(path) }
    let name = try undoStore.newName()
    try FileSystem.rename(path, to: "\(undoStore.path)/\(name)")
    inodes[status.id]?.place = Inode.Place(directory: aside, name: name)
  }
}

extension Array {
  /// Removes all elements, and returns them.
  mutating func takeAll() -> Self {
    defer { self = [] }
    return self
  }
}
