import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyServices

/// The volumes of a run, and the files and folders of the machine that its services mount.
final class SharedFiles {
  /// The host's own are no part of what is installed on it.
  private static let temporaryFolders = ["/tmp", "/var/tmp"]

  /// A bind mount is copied to a disk for each run, so a larger one stays in its overlay.
  private static let copyLimit: (entries: Int, bytes: Int) = (5_000, 256 << 20)

  private let stage: StagingMount
  private let services: [ServiceDefinition]
  /// The sources that some service may write, without links, a folder before what is in it.
  private let writable: [String]
  /// The bind mounts that belong on a disk, each with its place there.
  private let owned: [(source: String, place: String)]
  /// Where sources are shown, by their paths.
  private var shown: [String: String] = [:]
  private var layerNames: Set<String> = []
  private var volumes: [String: String] = [:]
  private var filledVolumes: Set<String> = []

  init(of services: [ServiceDefinition], on stage: StagingMount, hasDisks: Bool) {
    (self.services, self.stage) = (services, stage)
    owned = (hasDisks ? services : []).flatMap { service in
      service.ownBindMounts.compactMap { mount -> (String, String)? in
        guard case .path(let source) = mount.source else { return nil }
        return RootFolder("\(stage.folder)/\(service.name)/volumes").locate(mount.target).map { (source, $0) }
      }
    }
    try? FileSystem.removeTree(stage.folder + "/@shared")
    let versions: [ServiceDefinition] = services.flatMap(\.versions)
    writable = versions.flatMap(\.files.mounts).compactMap { mount in
      guard case .path(let path) = mount.source, !mount.isReadOnly else { return nil }
      return (try? FileSystem.realPath(path)).map { RootFolder($0).path }
    }.sorted()
  }

  /// The folder of a volume. The first folder with files that it covers is copied into it.
  ///
  /// A volume that one service writes is among that service's, at the path that it has there, and so on its disk.
  ///
  /// - Parameter original: The directory of the host that the covered one shows.
  func volume(
    _ name: String, over covered: String?, showing original: String, of service: ServiceDefinition,
    at target: String
  )
    throws(Errno) -> String
  {
    let path = volumes[name] ?? place(ofVolume: name)
    volumes[name] = path
    try FileSystem.makeDirectories(path)
    guard let covered, !filledVolumes.contains(name), FileStatus(covered)?.isDirectory == true else {
      return path
    }
    let isTemporary = service.files.image == nil && Self.temporaryFolders.contains(target)
    try Errno.check(isTemporary ? eddy_file_resemble(path, covered) : eddy_file_copy(covered, path))
    guard (try? FileSystem.entries(of: path)) != [] else { return path }
    filledVolumes.insert(name)
    if !isTemporary { try FileOrigin.copy(path, of: original).record(on: stage) }
    return path
  }

  /// Keeps later containers from copying anything into the volumes, or changing their owners.
  func sealVolumes() { filledVolumes = Set(volumes.keys) }

  /// Whether a service mounts a volume that has been emptied, and not yet filled or sealed.
  func hasUnfilledVolume(_ service: ServiceDefinition) -> Bool {
    service.files.mounts.contains { mount in
      if case .volume(let name) = mount.source { !filledVolumes.contains(name) } else { false }
    }
  }

  /// Empties a volume, which the next roots then fill as a new one. Returns its directory.
  func empty(volume name: String) throws(Errno) -> String? {
    guard let path = volumes[name] else { return nil }
    filledVolumes.remove(name)
    try empty(directory: path)
    return path
  }

  /// Keeps the volumes that are mounted inside it.
  private func empty(directory: String) throws(Errno) {
    for name in try FileSystem.entries(of: directory) {
      let path = "\(directory)/\(name)"
      if volumes.values.contains(path) { continue }
      let hasVolume: Bool = volumes.values.contains { $0.path(below: path) != nil }
      if hasVolume, FileStatus(path)?.isDirectory == true {
        try empty(directory: path)
      } else {
        try FileSystem.removeTree(path)
      }
    }
  }

  /// The other volumes that a mount of a volume must not show, by their paths below the mount, each with a directory to
  /// mount in its place.
  ///
  /// If a service mounts one of its volumes inside another, the inner volume's directory is inside the outer volume's. Any
  /// other mount of the outer volume must show only the mount point.
  func volumesHidden(in name: String, from service: ServiceDefinition, at target: String) throws(Errno)
    -> [(path: String, standIn: String)]
  {
    let writers = services.writers(ofVolume: name)
    guard writers.count == 1, writers[0] != (service.name, target),
      let owner = services.first(where: { $0.name == writers[0].service })
    else { return [] }
    var hidden: [(path: String, standIn: String)] = []
    for mount in owner.files.mounts {
      guard case .volume(let inner) = mount.source, inner != name,
        let path = place(ofVolume: inner).path(below: place(ofVolume: name)), !path.isEmpty,
        !hidden.contains(where: { path.path(below: $0.path) != nil })
      else { continue }
      hidden.append((path, "\(stage.folder)/@shared/volumes/\(name)@\(inner)"))
    }
    for (_, standIn) in hidden { try FileSystem.makeDirectories(standIn) }
    return hidden
  }

  private func place(ofVolume name: String) -> String {
    let writers = services.writers(ofVolume: name)
    let own = writers.first.flatMap { RootFolder("\(stage.folder)/\($0)/volumes").locate($1) }
    guard writers.count == 1, let own else { return "\(stage.folder)/@shared/volumes/\(name)" }
    return own
  }

  /// Where a file or a folder of the machine is, with what services have written to it. Nil for a file that none may write.
  ///
  /// - Parameter real: Its path without links.
  func copy(of real: String) throws(Errno) -> String? {
    let real = RootFolder(real).path
    let own = owned.first { real.path(below: $0.source) != nil }
    let written = own?.source ?? writable.first { real.path(below: $0) != nil }
    let source = written ?? real
    let isFolder = FileStatus(source + "/") != nil
    guard written != nil || isFolder else { return nil }
    if shown[source] == nil {
      var name = source.pathNames.last ?? "root"
      if !layerNames.insert(name).inserted { name += "-" + stage.newName() }
      let layers = written == nil ? stage.path + "/unwritten" : stage.layers + "/@shared/mounts"
      try FileSystem.makeDirectories(layers)
      let view: String = try show(source, isFolder: isFolder, layer: "\(layers)/\(name)")
      shown[source] =
        try own.flatMap { own throws(Errno) in try copy(view, of: source, to: own.place) } ?? view
    }
    return shown[source].map { $0 + (real.path(below: source) ?? "") }
  }

  /// Copies the overlay of a directory, which lacks the hidden files. Returns the place; nil if the directory is too large.
  private func copy(_ view: String, of source: String, to place: String) throws(Errno) -> String? {
    let (files, isComplete) = FileSystem.files(below: view, limit: Self.copyLimit.entries) { _, _ in false }
    guard isComplete, files.reduce(0, { $0 + $1.info.size }) <= Self.copyLimit.bytes else { return nil }
    try FileSystem.makeDirectories(place.parentPath)
    try Errno.check(eddy_file_copy(view, place))
    try FileOrigin.copy(place, of: source).record(on: stage)
    return place
  }

  private func show(_ source: String, isFolder: Bool, layer: String) throws(Errno) -> String {
    guard isFolder else {
      _ = try FileSystem.open(source, for: .read)
      try Errno.check(eddy_file_copy(source, layer))
      try FileOrigin.copy(layer, of: source).record(on: stage)
      return layer
    }
    let folder = try Overlay(source, layer: layer, on: stage)
    try folder.mount()
    return folder.path
  }
}
