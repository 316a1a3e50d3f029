import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyServices
import EddyVirtualDisk
import EddyVirtualKernel

/// Puts the root of one service together on the stage.
struct RootBuilder {
  private static let devices = ["null", "zero", "full", "random", "urandom", "tty"].map { "/dev/" + $0 }
  private static let deviceLinks = [
    ("fd", "/proc/self/fd"), ("stdin", "/proc/self/fd/0"), ("stdout", "/proc/self/fd/1"),
    ("stderr", "/proc/self/fd/2"), ("ptmx", "pts/ptmx"),
  ]
  /// The folders that are writable without root too, and those whose folders are.
  private static let usualFolders = [
    "/etc", "/home", "/mnt", "/opt", "/root", "/srv", "/tmp", "/usr/local", "/var/spool", "/var/tmp",
  ]
  private static let stateFolders = ["/run", "/var/cache", "/var/lib", "/var/log"]

  private let service: ServiceDefinition
  private let stage: StagingMount
  private let shared: SharedFiles
  private let files: Overlay
  private let root: RootFolder
  private var memory: [ServiceRoot.Memory] = []
  /// The places of all mounts, and of the read-only folders among them.
  private var targets: [String] = []
  private var readOnly: [String] = []
  private var entries: [MountEntry] = []
  /// The places of the bind mounts, each with its source on the host.
  private var binds: [(target: String, source: String)] = []

  /// - Parameter layer: The name of the directory for its writable layer.
  init(_ service: ServiceDefinition, layer: String, sharing shared: SharedFiles, on stage: StagingMount)
    throws(ContainerError)
  {
    (self.service, self.shared, self.stage) = (service, shared, stage)
    let image = service.files.image ?? "/"
    files = try ContainerError.when("its image directory \(image) cannot be used") { () throws(Errno) in
      try Overlay(
        FileSystem.realPath(image + "/"), layer: "\(stage.layers)/\(service.name)/\(layer)", on: stage)
    }
    files.isImage = service.files.image != nil
    root = RootFolder(files.path)
  }

  /// - Parameter hosts: The text of its /etc/hosts.
  mutating func build(hosts: String) throws(ContainerError) -> ServiceRoot {
    try ContainerError.when("its root file system cannot be created from \(files.source.path)/") {
      () throws(Errno) in
      try writePreface(hosts: hosts)
      try files.admitAll()
      try files.mount()
      try makeDevices()
      for path in stage.access.emptyDirectories where root.status(of: path) == nil {
        try Errno.check(eddy_file_set_mode(root.path + makeFolder(path), 0o1777))
      }
    }
    for mount in service.files.mounts where !isReplaced(mount) { try add(mount) }
    let output = try ContainerError.when("\(EDDY_SERVICE_OUTPUT) cannot be created") { () throws(Errno) in
      try mountNew(at: EDDY_SERVICE_OUTPUT)
    }
    try ContainerError.when("\(EDDY_VOIDSTAR_PATH) cannot be provided") { () throws(Errno) in
      try mountSDKLibrary()
    }
    if service.restrictions.hasReadOnlyRoot {
      readOnly += files.written.parts.map(\.path).filter { part in
        !targets.contains { part.path(below: $0) != nil }
      }
    }
    let directory = service.program.workingDirectory
    try ContainerError.when("its working directory \(directory) cannot be created") { () throws(Errno) in
      targets.append(try makeFolder(directory))
    }
    return try ContainerError.when("its root file system cannot be set up") { () throws(Errno) in
      for target in readOnly { try Errno.check(eddy_mount_protect(root.path + target)) }
      let clocks = Descriptor(owning: try Errno.check(eddy_disk_open(root.path + EDDY_SERVICE_CLOCKS, true)))
      let result = ServiceRoot(
        path: root.path, clocks: clocks, hasOneUser: stage.hasOneUser, output: output, memory: memory,
        kept: targets, layer: files.written)
      result.mounts = entries
      result.memoryLimit = service.memoryLimit
      result.droppedCapabilities = service.restrictions.droppedCapabilities
      return result
    }
  }

  private func writePreface(hosts: String) throws(Errno) {
    let hasDNS: Bool = stage.access.names == .simulatedDNS
    let settings = [
      ("hosts", hosts), ("hostname", service.host.name + "\n"), ("host.conf", "multi on\n"),
      ("resolv.conf", hasDNS ? "nameserver 127.0.0.11\noptions ndots:0\n" : ""),
      ("nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\(hasDNS ? " dns" : "")\n"),
    ]
    for (name, text) in settings where !stage.access.keepsNetwork { try files.add("/etc/" + name, text) }
    for folder in Overlay.kernelFolders { try files.add(folder: folder) }
    if files.source.status(of: "/tmp") == nil, let folder = files.source.resolve("/tmp") {
      try files.adopt(folder)
      try files.add(folder: folder, mode: 0o1777)
    }
    // If this fails, tests get the copy in /dev.
    try? files.addControlProgram(to: ControlProgram.usualDirectory)
    // Without root, the library's directory can get a new file only if that directory is in the preface.
    if let library = files.source.resolve(EDDY_VOIDSTAR_PATH) { try files.adopt(library.parentPath) }
    guard stage.hasOneUser else { return }
    var folders = Self.usualFolders + [service.program.workingDirectory] + stage.access.directories
    folders += service.files.mounts.compactMap { files.source.resolve($0.target)?.parentPath }
    for folder in Self.stateFolders {
      let names = files.source.locate(folder).flatMap { try? FileSystem.entries(of: $0) } ?? []
      folders += [folder] + names.map { "\(folder)/\($0)" }
    }
    for folder in folders.compactMap({ files.source.resolve($0) }) { try files.adopt(folder) }
  }

  private mutating func makeDevices() throws(Errno) {
    _ = try mountNew(at: "/dev", options: "mode=755")
    for device in Self.devices where FileStatus(device) != nil {
      try FileSystem.make(root.path + device)
      // Reads and writes of a device work all the same. A change of its mode would be one of the host's.
      try Errno.check(eddy_mount_bind_read_only(device, root.path + device))
    }
    for (name, target) in Self.deviceLinks { try FileSystem.link("\(root.path)/dev/\(name)", to: target) }
    _ = try? mountNew("devpts", at: "/dev/pts", options: "newinstance,ptmxmode=0666,mode=0620")
    try mountMemory(at: "/dev/shm")
    try FileSystem.makeDirectories(root.path + EDDY_CONTROL_DIRECTORY)
    try Errno.check(eddy_file_set_mode(root.path + EDDY_CONTROL_DIRECTORY, 0o755))
    try ControlProgram.write(into: root.path + EDDY_CONTROL_DIRECTORY)
    try FileSystem.makeDirectories(root.path + EDDY_SERVICE_STREAMS)
    try FileSystem.make(root.path + EDDY_SERVICE_CLOCKS)
    try Errno.check(eddy_file_set_mode(root.path + EDDY_SERVICE_CLOCKS, 0o666))
  }
}

// MARK: - Assertions

extension RootBuilder {
  /// Whether a mount would hide the SDK library or the output directory, and so swallow assertions.
  private func isReplaced(_ mount: ServiceFiles.Mount) -> Bool {
    guard let target = root.resolve(mount.target) else { return false }
    return target == root.resolve(EDDY_VOIDSTAR_PATH)
      || root.resolve(EDDY_SERVICE_OUTPUT).flatMap(target.path(below:)) != nil
  }

  /// Mounts Eddy's libvoidstar.so over the image's library, which discards every assertion.
  private mutating func mountSDKLibrary() throws(Errno) {
    guard let target = root.resolve(EDDY_VOIDSTAR_PATH) else { throw .tooManyLinks }
    let library = try stage.newFolder() + "/libvoidstar.so"
    let bytes = UnsafeRawBufferPointer(start: eddy_voidstar.bytes, count: eddy_voidstar.length)
    try RealFile(creating: library, permissions: 0o755).write(Array(bytes), at: 0)
    var directory = root.path
    for name in target.parentPath.pathNames {
      directory += "/" + name
      guard FileStatus(directory) == nil else { continue }
      try FileSystem.makeDirectories(directory)
      try Errno.check(eddy_file_set_mode(directory, 0o755))
    }
    // Docker leaves an empty directory where a mounted file was missing.
    if FileStatus(root.path + target)?.isDirectory == true { try FileSystem.removeTree(root.path + target) }
    try makeMountPoint(root.path + target)
    try Errno.check(eddy_mount_bind_read_only(library, root.path + target))
    targets.append(target)
  }
}

// MARK: - Mounts

extension RootBuilder {
  private mutating func add(_ mount: ServiceFiles.Mount) throws(ContainerError) {
    guard let target = root.resolve(mount.target), !target.isEmpty else {
      throw .service(
        "nothing can be mounted at \(mount.target): the path resolves to /, or its symbolic links form a cycle"
      )
    }
    switch mount.source {
    case .memory:
      try ContainerError.when("a tmpfs cannot be mounted at \(mount.target)") { () throws(Errno) in
        try mountMemory(at: target, mount.tmpfs)
      }
    case .volume(let name):
      try ContainerError.when("the volume \(name) cannot be mounted at \(mount.target)") { () throws(Errno) in
        let covered = mount.copiesCoveredFiles ? root.path + target : nil
        let volume = try shared.volume(
          name, over: covered, showing: hostPath(of: target), of: service, at: target)
        try Errno.check(eddy_mount_bind(volume, root.path + makeFolder(target)))
        for (inner, standIn) in try shared.volumesHidden(in: name, from: service, at: mount.target) {
          try Errno.check(eddy_mount_bind(standIn, root.path + makeFolder(target + inner)))
          if mount.isReadOnly { readOnly.append(target + inner) }
        }
      }
    case .partialCopy(let changed):
      try ContainerError.when("\(mount.target) cannot be copied") { () throws(Errno) in
        try mountCopy(of: target, changed: changed)
      }
    case .text(let text, let mode):
      try ContainerError.when("the file \(mount.target) cannot be created") { () throws(Errno) in
        let file = try stage.newFolder() + "/content"
        try FileSystem.make(file, with: text)
        try Errno.check(eddy_file_set_mode(file, mode))
        try makeMountPoint(root.path + target)
        try Errno.check(eddy_mount_bind(file, root.path + target))
      }
    case .host(let path):
      try ContainerError.when("\(path) cannot be mounted") { () throws(Errno) in try bind(path, at: target) }
    case .layer(let path):
      try ContainerError.when("\(path) cannot be mounted") { () throws(Errno) in
        let name: String = "\(stage.layers)/\(service.name)/mount.\(entries.count)"
        let overlay = try Overlay(path, layer: name, on: stage)
        try overlay.mount()
        try bind(overlay.path, at: target)
      }
    case .path(let path):
      try add(path, at: target, named: "\(path) cannot be mounted at \(mount.target)")
      binds.append((target, RootFolder(Paths.real(path) ?? path).path))
    }
    targets.append(target)
    let options = mount.isReadOnly ? "ro,relatime" : "rw,relatime"
    entries.append(MountEntry(target, type: mount.source == .memory ? "tmpfs" : "ext4", options: options))
    readOnly.removeAll { $0 == target }
    if mount.isReadOnly { readOnly.append(target) }
  }

  private func mountCopy(of target: String, changed: [String]) throws(Errno) {
    let (original, place) = (try stage.newFolder(), "\(stage.folder)/\(service.name)/volumes\(target)")
    try Errno.check(eddy_mount_bind(root.path + target, original))
    try FileSystem.makeDirectories(place)
    var copy = PartialCopy(of: original, at: place, changed: changed)
    try copy.make()
    for case let status? in copy.mountPoints.map({ FileStatus(place + $0) }) {
      try FileOrigin.mountPoint(stamp: FileOrigin.stamp(of: status)).record(on: stage)
    }
    try FileOrigin.copy(place, of: hostPath(of: target)).record(on: stage)
    try Errno.check(eddy_mount_bind(place, root.path + target))
    for path in copy.mountPoints { try bind(original + path, at: target + path) }
  }

  private func bind(_ source: String, at target: String) throws(Errno) {
    let place: String = root.path + target
    if Paths.isFolder(source) { try FileSystem.makeDirectories(place) } else { try makeMountPoint(place) }
    try Errno.check(eddy_mount_bind(source, place))
  }

  private func add(_ path: String, at target: String, named failure: String) throws(ContainerError) {
    let real = try ContainerError.when(failure) { () throws(Errno) in try FileSystem.realPath(path) }
    let isDevice = Self.devices.contains(real)
    guard let status = FileStatus(real), status.isDirectory || status.isRegular || isDevice else {
      throw .service(
        "\(failure): it is a socket, pipe or device, which would give the service access to the host. "
          + "To leave the service out, use --without-service")
    }
    let place = root.path + target
    if let covered = FileStatus(place), covered.isDirectory != status.isDirectory {
      throw .service("\(failure): the mount point is already a \(covered.isDirectory ? "directory" : "file")")
    }
    try ContainerError.when(failure) { () throws(Errno) in
      let copy = isDevice ? nil : try shared.copy(of: real)
      if status.isDirectory {
        try FileSystem.makeDirectories(place)
      } else {
        try makeMountPoint(place)
      }
      try Errno.check(copy.map { eddy_mount_bind($0, place) } ?? eddy_mount_bind_read_only(real, place))
    }
  }

  /// The host's path of what the root shows at a path without links.
  private func hostPath(of path: String) -> String {
    for (target, source) in binds.reversed() {
      if let rest = path.path(below: target) { return source + rest }
    }
    return files.source.path + path
  }

  /// Creates an empty file, unless there is a file.
  private func makeMountPoint(_ place: String) throws(Errno) {
    guard FileStatus(place) == nil else { return }
    try FileSystem.make(place)
    guard let status = FileStatus(place) else { return }
    try FileOrigin.mountPoint(stamp: FileOrigin.stamp(of: status)).record(on: stage)
  }

  /// Returns its path in the root without links.
  private func makeFolder(_ path: String) throws(Errno) -> String {
    guard let folder = root.resolve(path) else { throw .tooManyLinks }
    try FileSystem.makeDirectories(root.path + folder)
    return folder
  }

  /// Returns its path in the root without links.
  private mutating func mountNew(_ type: String = "tmpfs", at path: String, options: String = "mode=1777")
    throws(Errno) -> String
  {
    let target = try makeFolder(path)
    try Errno.check(eddy_mount_new(type, root.path + target, options))
    targets.append(target)
    return target
  }

  private mutating func mountMemory(at path: String, _ tmpfs: TmpfsOptions = TmpfsOptions()) throws(Errno) {
    // If there is only one real user, every user of the service appears as the owner.
    let owner = stage.hasOneUser ? [] : [tmpfs.uid.map { "uid=\($0)" }, tmpfs.gid.map { "gid=\($0)" }]
    let options = ["mode=\(String(tmpfs.mode, radix: 8))", tmpfs.size.map { "size=\($0)" }] + owner
    let target = try mountNew(at: path, options: options.compactMap(\.self).joined(separator: ","))
    if let status = FileStatus(root.path + target) { memory.append((target, status.device)) }
  }
}

extension Errno {
  /// ELOOP
  fileprivate static let tooManyLinks = Errno(code: 40)
}
