import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess

/// The place at which the roots of a run are put together: a tmpfs in a mount namespace of its own, which is the working
/// directory of the thread that does it.
///
/// Layers are named by relative links there. So /proc/mounts is the same in all runs, and no path needs escapes.
final class StagingMount {
  /// Eddy's folders for the data of runs, which come and go while a run lasts.
  private static let dataPrefix = "eddy-data"
  private static let dataFolderCount = 1000
  /// The number of further runs that can start during a run, and stay hidden from it.
  private static let laterRunCount = 128
  private static let hiding = "hidden"

  /// The folder for what the services write, without links.
  let folder: String
  let path: String
  /// The folder for writable layers: the run's, unless its file system cannot have them.
  private(set) var layers: String
  let mounts = HostMount.all()
  /// In a user namespace, overlayfs does not take a folder with mounts below it.
  let isInUserNamespace: Bool
  /// Whether the user namespace has no other users. Overlayfs does not copy their files.
  let hasOneUser: Bool
  /// Further files and directories to hide, which need not exist.
  var hiddenPaths: [String] = []
  var access = HostAccess()
  var bytecode: BytecodeStore?
  private var names = 0
  private var hidesData = false

  init(folder given: String) throws(ContainerError) {
    let map = ((try? FileSystem.bytes(of: "/proc/self/uid_map")) ?? []).split { $0 <= UInt8(ascii: " ") }
      .map { String(decoding: $0, as: UTF8.self) }
    isInUserNamespace = !map.isEmpty && map != ["0", "0", "4294967295"]
    hasOneUser = map.count == 3 && map[2] == "1"
    folder = try ContainerError.when("the directory \(given) cannot be created") { () throws(Errno) in
      try? FileSystem.removeTree(given + "/@work")
      try FileSystem.makeDirectories(given + "/@work/stage")
      try FileOrigin.begin(in: given)
      return try FileSystem.realPath(given)
    }
    (path, layers) = (folder + "/@work/stage", folder)
    let result = eddy_mount_new("tmpfs", path, "mode=755")
    guard result == 0, eddy_stage_enter(path) == 0 else { throw .forbidden("mounts", Errno(code: -result)) }
    if eddy_has_layer_attributes(folder), (try? tryOverlay()) != nil { return }
    layers = path
    do { try tryOverlay() } catch { throw .forbidden("overlayfs", error) }
    guard eddy_has_layer_attributes(path) else { throw .noLayerDirectory }
  }

  /// Overlayfs refuses some file systems for its writable layer, and mounts others read-only.
  private func tryOverlay() throws(Errno) {
    let (lower, target) = (try newFolder(), try newFolder())
    try mountOverlay(of: [lower], below: "\(layers)/@work/\(newName())", at: target)
    try FileSystem.makeDirectories(target + "/written")
  }

  func newName() -> String {
    names += 1
    return String(names)
  }

  func newFolder() throws(Errno) -> String {
    let name = newName()
    try FileSystem.makeDirectories(name)
    return "\(path)/\(name)"
  }

  /// Mounts folders, the first one on top, below a writable one. That is made, and is in ``layers`` or in ``path``.
  ///
  /// - Parameter movesDirectories: Whether the directories of `lowers` can be renamed. Linux allows that only for root.
  func mountOverlay(
    of lowers: [String], below upper: String, at target: String, movesDirectories: Bool = false
  )
    throws(Errno)
  {
    let isInMemory = upper.path(below: path) != nil
    let work = "\(isInMemory ? path : layers)/@work/\(newName())"
    for folder in [upper, work] { try FileSystem.makeDirectories(folder) }
    try Errno.check(eddy_file_resemble(upper, lowers[0]))
    let links = try ([upper, work] + lowers).map { folder throws(Errno) in
      let name = newName()
      try FileSystem.link(name, to: folder)
      return name
    }
    var options =
      "upperdir=\(links[0]),workdir=\(links[1]),lowerdir=\(links[2...].joined(separator: ":")),index=off"
    // Otherwise each copy of a file, and the end of the mount, waits for the host's disk.
    if !isInMemory { options += ",volatile" }
    options += isInUserNamespace ? ",userxattr" : movesDirectories ? ",redirect_dir=on" : ""
    // Overlayfs gives it the mode 000.
    defer { _ = eddy_file_set_mode(work + "/work", 0o700) }
    try Errno.check(eddy_mount_new("overlay", target, options))
  }
}

// MARK: - Hidden files

extension StagingMount {
  /// The layer that hides names in a folder of the machine; nil if it has none.
  func hidingLayer(of folder: String) -> String? {
    FileStatus(Self.hiding + folder)?.isDirectory == true ? "\(path)/\(Self.hiding)\(folder)" : nil
  }

  func isHidden(_ file: String) -> Bool { FileStatus(Self.hiding + file)?.isDirectory == false }

  func hide(_ file: String) throws(Errno) {
    guard FileStatus(Self.hiding + file) == nil else { return }
    try FileSystem.makeDirectories(Self.hiding + file.parentPath)
    try Errno.check(eddy_file_make_whiteout(Self.hiding + file))
  }

  /// Hides the data of this run and of others from those who see a folder. Returns the folders in it that have them.
  func hideData(in source: String) throws(Errno) -> [String] {
    let temporary = (try? FileSystem.realPath("/tmp")) ?? "/tmp"
    let others: [String] = hiddenPaths.filter { Paths.isFolder($0.parentPath + "/") }
    let parents = Set([temporary, folder.parentPath] + others.map(\.parentPath)).sorted().compactMap {
      $0.path(below: source)
    }
    guard !parents.isEmpty, !hidesData else { return parents }
    hidesData = true
    if !others.contains(where: { temporary.path(below: $0) != nil }) { try hideRuns(in: temporary) }
    if folder.parentPath != temporary, folder.pathNames.last?.hasPrefix(Self.dataPrefix) == true {
      try hideRuns(in: folder.parentPath)
    }
    // Each may be in a directory that is already hidden.
    for path in ([folder] + others).sorted() { try? hide(path) }
    return parents
  }

  private func hideRuns(in temporary: String) throws(Errno) {
    let start = "\(temporary)/\(Self.dataPrefix)-"
    let first = Self.hiding + start + "failed"
    try hide(start + "failed")
    // A run takes the lowest free number. Hiding all numbers would take longer than the rest of the root.
    let numbers: [Int] = ((try? FileSystem.entries(of: temporary)) ?? []).compactMap { name in
      name.hasPrefix(Self.dataPrefix) ? Int(name.dropFirst(Self.dataPrefix.count + 1).prefix(3)) : nil
    }
    for number in 0..<min(Self.dataFolderCount, max(0, numbers.max() ?? 0) + 1 + Self.laterRunCount) {
      let name = Self.hiding + start + String(Self.dataFolderCount + number).dropFirst()
      for name in [name, name + ".lock"] { try FileSystem.hardLink(name, to: first) }
    }
  }
}
