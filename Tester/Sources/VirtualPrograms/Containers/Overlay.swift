import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess

/// A folder of the machine, with all that is mounted in it, below writable layers.
///
/// Each mounted file system gets an overlay of its own. Between the writable layer and the host's files are two more: the
/// preface, with what Eddy adds, and the stage's layer that hides names. Paths in the folder are empty or begin with a slash.
final class Overlay {
  /// The folders of a root that are not its source's.
  static let kernelFolders = ["/proc", "/sys", "/dev"]
  /// The parts of a folder with more have their layers in memory, where they are made several times as fast.
  private static let mostPartsOnDisk = 100
  /// The first second of 2020: programs look whether such files have changed.
  static let timeOfAddedFiles: Int64 = 1_577_836_800

  let source: RootFolder
  /// Where it is mounted.
  let path: String
  /// Docker cannot rename the directories of an image either.
  var isImage: Bool = false
  private(set) var written: WritableLayer
  private let stage: StagingMount
  private let preface: String
  private let layer: String
  private let mounts: [(path: String, mount: HostMount)]
  private var layerNames: Set<String> = []
  private var addedFiles: [(path: String, text: String)] = []

  /// - Parameters:
  ///   - source: Its path without links.
  ///   - layer: The folder for what is written. That for another file system, such as /home, is `LAYER@home`.
  init(_ source: String, layer: String, on stage: StagingMount) throws(Errno) {
    let source = RootFolder(source)
    written = WritableLayer(source: source)
    (self.source, self.layer, self.stage) = (source, layer, stage)
    (path, preface) = (try stage.newFolder(), try stage.newFolder())
    mounts = stage.mounts.compactMap { mount in mount.path.path(below: source.path).map { ($0, mount) } }
    try Errno.check(eddy_file_resemble(preface, source.path + "/"))
    for folder in try stage.hideData(in: source.path) { try adopt(folder) }
  }

  /// Puts a folder and its parents into the preface, as far as they exist. Without root they are this user's then, and so
  /// writable. One that this user may not enter becomes empty.
  func adopt(_ folder: String) throws(Errno) {
    var inner = ""
    for name in folder.pathNames {
      inner += "/" + name
      guard FileStatus(preface + inner) == nil else { continue }
      let real = source.path + inner
      guard FileStatus(real)?.isDirectory == true, !stage.isHidden(real) || !eddy_folder_may_enter(real)
      else {
        return
      }
      try FileSystem.makeDirectories(preface + inner)
      try Errno.check(eddy_file_resemble(preface + inner, real))
      if !eddy_folder_may_enter(real) { try stage.hide(real) }
    }
  }

  /// Adds a file in place of whatever has its name.
  func add(_ file: String, _ text: String) throws(Errno) {
    guard let file = source.resolve(file, followsLast: false) else { return }
    try adopt(file.parentPath)
    try FileSystem.make(preface + file, with: text)
    _ = eddy_file_set_time(preface + file, Self.timeOfAddedFiles)
    addedFiles.append((file, text))
  }

  /// Adds `eddy-ctl` to a directory, if the source has that directory.
  func addControlProgram(to directory: String) throws(Errno) {
    guard let directory = source.resolve(directory) else { return }
    try adopt(directory)
    guard FileStatus(preface + directory)?.isDirectory == true else { return }
    try ControlProgram.write(into: preface + directory)
  }

  /// Adds an empty folder in place of anything else that has its name.
  func add(folder: String, mode: UInt32 = 0o755) throws(Errno) {
    guard FileStatus(preface + folder) == nil else { return }
    try FileSystem.makeDirectories(preface + folder)
    try Errno.check(eddy_file_set_mode(preface + folder, mode))
  }

  /// Lets all users enter it, whoever has made the source.
  func admitAll() throws(Errno) { try Errno.check(eddy_file_set_mode(preface, 0o755)) }

  /// Mounts it. The preface is complete.
  func mount() throws(Errno) {
    try mount("", layer: layer)
    for (directory, upper) in written.parts {
      try FileOrigin.layer(upper, over: source.path + directory).record(on: stage)
      for (path, text) in addedFiles {
        guard let rest = path.path(below: directory) else { continue }
        try FileOrigin.added(upper + rest, text: text).record(on: stage)
      }
    }
  }

  private func mount(_ folder: String, layer: String) throws(Errno) {
    let below = mounts.filter { $0.path != folder && $0.path.path(below: folder) != nil }.map(\.path)
    try adopt(folder)
    var (lowers, parts) = ([preface + folder], [String]())
    if stage.isInUserNamespace, !below.isEmpty {
      parts = try copyEntries(of: folder, mounts: below)
    } else {
      let real = source.path + folder
      lowers += [stage.hidingLayer(of: real), real + "/"].compactMap(\.self)
      parts = below.filter { part in !below.contains { $0 != part && part.path(below: $0) != nil } }
    }
    var name = folder.pathNames.map { "@" + $0 }.joined()
    if name.utf8.count > 100 || !layerNames.insert(name).inserted { name = "@" + stage.newName() }
    let owner: String = self.layer.path(below: stage.layers)?.pathNames.first ?? ""
    if let bytecode = stage.bytecode?.add(
      source.path + folder, of: owner, upper: layer + name, stage: stage.path)
    {
      lowers.insert(bytecode, at: max(1, lowers.count - 1))
    }
    try stage.mountOverlay(of: lowers, below: layer + name, at: path + folder, movesDirectories: !isImage)
    written.parts.append((path: folder, upper: layer + name))
    let usesMemory: Bool = parts.count > Self.mostPartsOnDisk && eddy_has_layer_attributes(stage.path)
    let next = usesMemory ? try stage.newFolder() + "/files" : layer
    for part in parts where isShown(part) { show(part, layer: next) }
  }

  private func isShown(_ part: String) -> Bool {
    !Self.kernelFolders.contains { (source.path + part).path(below: $0) != nil }
      && mounts.first { $0.path == part }?.mount.hasFiles != false && !stage.isHidden(source.path + part)
  }

  /// Shows a file system or a part of one. What overlayfs does not take is read-only, and what cannot be read is left out.
  private func show(_ part: String, layer: String) {
    let real = source.path + part
    guard let status = FileStatus(real), let covered = FileStatus(path + part),
      covered.isDirectory == status.isDirectory, covered.isRegular == status.isRegular
    else {
      return
    }
    if status.isDirectory {
      guard eddy_folder_may_enter(real) else { return }
      let isFixed =
        mounts.first { $0.path == part }?.mount.isReadOnly == true && FileStatus(preface + part) == nil
      let hasOthers = mounts.contains { $0.path != part && $0.path.path(below: part) != nil }
      if !isFixed || hasOthers, (try? mount(part, layer: layer)) != nil || hasOthers { return }
    } else if !status.isRegular || FileStatus(preface + part)?.size ?? 0 > 0 {
      return
    }
    _ = eddy_mount_bind_read_only(real, path + part)
  }

  /// Gives the preface the links of a folder, and places for its files and folders. Returns those.
  private func copyEntries(of folder: String, mounts below: [String]) throws(Errno) -> [String] {
    let mounted = below.compactMap { $0.path(below: folder)?.pathNames.first }
    let names = (try? FileSystem.entries(of: source.path + folder + "/")) ?? Set(mounted).sorted()
    var parts: [String] = []
    for inner in names.map({ "\(folder)/\($0)" }) where !stage.isHidden(source.path + inner) {
      let (real, copy) = (source.path + inner, preface + inner)
      guard isShown(inner) else {
        try add(folder: inner)
        continue
      }
      guard let status = FileStatus(real) else { continue }
      if status.isDirectory {
        try adopt(inner)
        if (try? FileSystem.entries(of: real)) != [] { parts.append(inner) }
      } else if FileStatus(copy) != nil {
        continue
      } else if status.isRegular {
        try FileSystem.make(copy)
        parts.append(inner)
      } else {
        try Errno.check(eddy_file_copy(real, copy))
      }
    }
    return parts
  }
}
