import EddyEventLoop
import EddyProcess
import EddyRun
import EddyVirtualKernel

/// Saves the states that a crash can leave at one moment. It changes neither the files nor the undo log.
struct SnapshotWriter {
  private let tree: DiskTree
  private let fileTimes: FileTimes
  private let blobs: BlobFile
  /// The directories as programs see them, and the IDs of names.
  private var listings: [ObjectIdentifier: [String: Inode]] = [:]
  private var names: [String: BlobID] = [:]
  /// The files whose ``Inode/saved`` is up to date.
  private var current: Set<ObjectIdentifier> = []
  /// Of the state that is being saved: what it loses, and the first path of each inode.
  private var lost: [ObjectIdentifier: UnsyncedChanges.Entry] = [:]
  private var paths: [ObjectIdentifier: String] = [:]
  /// Of the state that was saved last: the directories, and the files that differ from those of a new run.
  private var changed: [(path: String, inode: Inode)] = []

  init(of tree: DiskTree, with fileTimes: FileTimes, into blobs: BlobFile) {
    (self.tree, self.fileTimes, self.blobs) = (tree, fileTimes, blobs)
  }

  /// Returns the root of a ``DiskSnapshot`` that lacks these changes.
  mutating func save(without changes: UnsyncedChanges) throws(Errno) -> BlobID {
    (lost, paths, changed) = ([:], [:], [])
    for entry in changes.entries where !entry.names.isEmpty || !entry.data.changes.isEmpty {
      lost[ObjectIdentifier(entry.inode)] = entry
    }
    guard let root = tree.root else { return try blobs.add(numbers: []) }
    return try save(directory: root, at: "", isMoved: false)
  }

  /// Saves the timestamps of the last state, for ``DiskSnapshot/times(_:)``.
  mutating func saveTimes() throws(Errno) -> BlobID {
    var fields: [Int] = []
    for (path, inode) in changed {
      let times: StatusResult.Times = fileTimes.times(of: inode.status)
      fields += [try id(of: path), times.access, times.modification, times.change, times.birth]
    }
    return try blobs.add(numbers: fields)
  }

  private mutating func save(directory: Inode, at path: String, isMoved: Bool) throws(Errno) -> BlobID {
    var children: [String: Inode]
    if let known = listings[ObjectIdentifier(directory)] {
      children = known
    } else {
      children = try tree.children(of: directory)
    }
    listings[ObjectIdentifier(directory)] = children
    for change in (lost[ObjectIdentifier(directory)]?.names ?? []).reversed() {
      children[change.name] = change.old
    }
    var fields: [Int] = []
    for (name, inode) in children.sorted(by: { $0.key < $1.key }) {
      var entry = DiskSnapshot.Entry(name: try id(of: name), inode.status)
      let (own, earlier): (String, String?) = ("\(path)/\(name)", paths[ObjectIdentifier(inode)])
      paths[ObjectIdentifier(inode)] = earlier ?? own
      if inode.status.isDirectory {
        // POSIX lets the halves of a rename survive alone, but a directory cannot have two names.
        guard earlier == nil else { continue }
        entry.content = try save(directory: inode, at: own, isMoved: isMoved || inode.wasMoved)
      } else {
        entry.content = try content(of: inode)
        if let earlier { entry.hardLink = try id(of: earlier) }
        entry.isOriginal = inode.lastChange == 0 && !inode.wasMapped && !isMoved
      }
      if !entry.isOriginal || fileTimes.hasChanged(inode.status.id) { changed.append((own, inode)) }
      fields += entry.fields
    }
    return try blobs.add(numbers: fields)
  }

  private mutating func id(of name: String) throws(Errno) -> BlobID {
    if let id = names[name] { return id }
    let id: BlobID = try blobs.add(Array(name.utf8))
    names[name] = id
    return id
  }

  private mutating func content(of file: Inode) throws(Errno) -> BlobID {
    if file.status.kind == .symbolicLink { return try id(of: FileSystem.targetOfLink(path(of: file))) }
    guard file.status.isRegular else { return 0 }
    let saved: Inode.Saved = try update(file)
    guard var data = lost[ObjectIdentifier(file)]?.data else { return saved.id }
    var pages: FilePages = saved.pages
    try data.undo(in: &pages) { _ in }
    return try pages.save()
  }

  /// Reads the parts of a file that have changed since it was last saved.
  private mutating func update(_ file: Inode) throws(Errno) -> Inode.Saved {
    let isFirstUse: Bool = current.insert(ObjectIdentifier(file)).inserted
    if isFirstUse, file.mapping != nil { file.saved?.changed = RangeSet(.everything) }
    if let saved = file.saved, saved.changed.isEmpty { return saved }
    var pages: FilePages = file.saved?.pages ?? FilePages(in: blobs)
    try pages.update(from: RealFile(path(of: file)), in: file.saved?.changed ?? RangeSet(.everything))
    let id: BlobID = try pages.save()
    let saved = Inode.Saved(pages: pages, id: id)
    file.saved = saved
    return saved
  }

  private func path(of file: Inode) -> String {
    tree.findOtherNames(of: [file])
    return tree.path(ofFile: file) ?? ""
  }
}
