import CEddyProcess
import EddyEventLoop
import EddyProcess
import EddyWire

/// A change of a store. There is one at a time. Its folder for work goes away however the process ends.
final class StoreChange {
  var catalogue: Catalogue
  let store: ImageStore
  private let work: String
  private let removal: FileSystem.Removal
  private var pathCount = 0

  /// Waits for other changes to end, and runs `body`. The catalogue is written only if that succeeds.
  static func make<Value>(in store: ImageStore, _ body: (StoreChange) throws -> Value) throws -> Value {
    let change = try StoreChange(store)
    defer { change.removeUnusedImages() }
    let value = try body(change)
    change.catalogue.archives = change.catalogue.archives.filter { Files.kind(of: $0.key) != nil }
    try change.catalogue.write(to: store.cataloguePath)
    return value
  }

  private init(_ store: ImageStore) throws {
    let folder = try store.folder
    let work = "\(folder)/.eddy-work"
    // A store of a later format is left as it is.
    _ = try Catalogue(store.cataloguePath)
    removal = try about(
      "cannot write to the image store \(folder) (set EDDY_IMAGES to use another directory)"
    ) {
      try FileSystem.makeDirectories(folder)
      let removal = FileSystem.Removal(of: work, "\(work).lock", try Self.lock("\(work).lock"))
      try? FileSystem.removeTree(work)
      try Self.makePrivateFolder(work)
      return removal
    }
    (self.store, self.work, catalogue) = (store, work, try Catalogue(store.cataloguePath))
  }

  private static func lock(_ path: String) throws -> Descriptor {
    while true {
      do { return try FileSystem.lock(path) } catch {
        guard error == .wouldBlock else { throw error }
      }
      if let file = try? FileSystem.open(path, for: .read) { try Errno.check(eddy_fs_share(file.number)) }
    }
  }

  /// Other users cannot enter it: an image may have programs with the bit setuid.
  private static func makePrivateFolder(_ path: String) throws {
    try Errno.check(eddy_fs_make(path.bytes + [0], FileKind.directory.rawValue, [0]))
  }

  /// A path in the folder for work at which nothing is.
  func newPath() -> String {
    pathCount += 1
    return "\(work)/\(pathCount)"
  }

  func makeTree(hashesFiles: Bool) throws -> FileTree {
    let folder = newPath()
    try Self.makePrivateFolder(folder)
    return FileTree(waitingIn: folder, hashesFiles: hashesFiles)
  }

  func has(_ digest: String) throws -> Bool { try store.entry("", digest: digest) != nil }

  /// Puts an image into the store.
  func keep(_ tree: FileTree, as digest: String, configuration: JSONValue) throws {
    let (folder, target) = (newPath(), try store.folder(of: digest))
    try Self.makePrivateFolder(folder)
    let setsOwners = store.setsOwners && FileTree.canSetOwners(tryingWith: newPath())
    let (files, bytes) = try tree.write(to: "\(folder)/root", setsOwners: setsOwners)
    let record: JSONValue = ["files": .integer(files), "bytes": .integer(bytes), "config": configuration]
    try FileSystem.replace("\(folder)/image.json", with: "\(record)\n", isSynchronized: false)
    // What is left of an image that somebody has partly removed.
    try? FileSystem.rename(target, to: newPath())
    try FileSystem.rename(folder, to: target)
  }

  /// Removes the images that the written catalogue does not have, except those that a run holds.
  private func removeUnusedImages() {
    guard let folder = try? store.folder, let catalogue = try? Catalogue(store.cataloguePath) else { return }
    let used = Set(catalogue.references.map(\.digest))
    for name in (try? FileSystem.entries(of: folder)) ?? [] {
      let (digest, path) = ("sha256:\(name)", "\(folder)/\(name)")
      guard ImageName.isDigest(digest), !used.contains(digest), Files.kind(of: "\(path)/image.json") != nil,
        let file = try? OpenFile(path.bytes)
      else { continue }
      withExtendedLifetime(file) {
        if eddy_fs_claim(file.descriptor.number) == 0 { try? FileSystem.rename(path, to: newPath()) }
      }
    }
  }
}
