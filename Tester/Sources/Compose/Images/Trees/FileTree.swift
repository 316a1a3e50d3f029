import CEddyProcess
import EddyDigest
import EddyEventLoop
import EddyProcess

/// A root file system in memory. The contents of its regular files wait in a folder, by numbers.
///
/// All paths of an archive are resolved here. The kernel gets only paths through folders that ``write(to:setsOwners:)``
/// has made, so no link can lead out of the root.
final class FileTree {
  /// A file. With hard links it is in several folders.
  final class Node {
    var attributes: Attributes
    /// The target of a symbolic link, or the digest of a regular file if the tree hashes them.
    var content = Bytes()
    var size = 0
    /// The name under which a regular file waits. It is another one for each node of a tree.
    let number: Int
    var children: [Bytes: Node] = [:]

    fileprivate init(_ attributes: Attributes, number: Int) {
      (self.attributes, self.number) = (attributes, number)
    }

    var kind: FileKind { attributes.kind }
  }

  static let deepestFolder = 256
  /// The attributes of the root, and of a folder that an archive only implies.
  private static let plainFolder = Attributes(.directory, permissions: 0o755)

  let root = Node(plainFolder, number: 0)
  private let waitingFolder: Bytes
  private let hashesFiles: Bool
  private var nodeCount = 0

  /// - Parameter hashesFiles: Whether ``digest`` will be asked for.
  init(waitingIn folder: String, hashesFiles: Bool) {
    (waitingFolder, self.hashesFiles) = (folder.bytes, hashesFiles)
  }

  /// A file that is in no folder yet.
  ///
  /// - Parameters:
  ///   - target: That of a symbolic link.
  ///   - read: Passes on the bytes of a regular file.
  func makeNode(
    _ attributes: Attributes, target: Bytes = [],
    read: ((UnsafeRawBufferPointer) throws -> Void) throws -> Void = { _ in }
  ) throws -> Node {
    nodeCount += 1
    let node = Node(attributes, number: nodeCount)
    if node.kind == .symbolicLink {
      guard !target.isEmpty else { throw Problem("the symbolic link has no target") }
      (node.content, node.attributes.mode) = (target, attributes.mode | 0o777)
    }
    guard node.kind == .regular else { return node }
    let file = Descriptor(owning: try Errno.check(eddy_fs_create(waitingPath(of: node) + [0])))
    var hash = hashesFiles ? SHA256() : nil
    try read { bytes in
      try file.writeAll(bytes)
      hash?.add(bytes)
      node.size += bytes.count
    }
    node.content = hash?.bytes ?? []
    return node
  }

  private func waitingPath(of node: Node) -> Bytes { waitingFolder.appending(String(node.number).bytes) }

  /// The folder at a path, as a program in the root finds it: an absolute link begins at the root, and `..` ends there.
  ///
  /// - Parameter makes: Whether missing folders are made. Otherwise the result is nil if there is no such folder.
  func folder(at path: ArraySlice<Bytes>, makes: Bool) throws -> Node? {
    struct NotFound: Error {}
    // The directories along the path so far, from the root.
    var folders = [root]
    func readLink(_ step: Paths.Components<Bytes>) throws -> Paths.Components<Bytes>? {
      folders.removeLast(folders.count - step.names.count)
      let (folder, name) = (folders[folders.count - 1], step.names[step.names.count - 1])
      if makes, folder.children[name] == nil { folder.children[name] = try makeNode(Self.plainFolder) }
      guard let node = folder.children[name] else { throw NotFound() }
      if node.kind == .symbolicLink {
        return .init(node.content.names, isAbsolute: node.content.first == Bytes.slash)
      }
      guard node.kind == .directory else {
        throw makes ? Problem("the path component \(name.text) is not a directory") : NotFound()
      }
      folders.append(node)
      if folders.count > Self.deepestFolder { throw Problem.tooDeep }
      return nil
    }
    do {
      guard
        let resolved = try Paths.resolve(
          .init(Array(path), isAbsolute: true), parent: .above, readLink: readLink)
      else {
        throw Problem("the path contains a symbolic link loop")
      }
      return folders[resolved.names.count]
    } catch is NotFound {
      return nil
    }
  }

  /// The file at a path. A symbolic link at its end is not followed.
  func node(at path: ArraySlice<Bytes>) throws -> Node? {
    guard let name = path.last else { return root }
    return try folder(at: path.dropLast(), makes: false)?.children[name]
  }

  /// Visits all files that an image keeps, sorted by name, a folder after what it has.
  ///
  /// - Parameters:
  ///   - enter: Is called for a folder before what it has.
  ///   - visit: Gets the path, which begins with a slash, and for a further name of a file its first one.
  private func walk(
    enter: (Bytes) throws -> Void = { _ in }, visit: (Node, _ path: Bytes, _ first: Bytes?) throws -> Void
  ) throws {
    var firstPaths: [Int: Bytes] = [:]
    func walk(_ node: Node, _ path: Bytes) throws {
      if node.kind == .directory { try enter(path) }
      for (name, child) in node.children.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) })
      where child.kind != .device {
        try walk(child, path.appending(name))
      }
      let first = firstPaths[node.number]
      if first == nil { firstPaths[node.number] = path }
      try visit(node, path, first)
    }
    try walk(root, [])
  }

  /// The digest of all names, contents, links, permissions, owners and whole seconds of modification.
  ///
  /// Stores and runs keep it, so it never changes for the same files.
  var digest: String {
    get throws {
      var hash = SHA256()
      try walk { node, path, first in
        let file = node.attributes
        let numbers = " \(file.mode) \(file.user) \(file.group) \(file.seconds) \(node.content.count) "
        for part in [path, [0], first ?? [], [0], numbers.bytes, node.content] { hash.add(part) }
      }
      return hash.digest
    }
  }

  /// Makes the files, once. Returns their number and the sum of their lengths.
  ///
  /// - Parameter setsOwners: Otherwise the files are this user's, who can read and remove them all.
  func write(to folder: String, setsOwners: Bool) throws -> (files: Int, bytes: Int) {
    let base = folder.bytes
    var total = (files: -1, bytes: 0)
    func call(_ path: Bytes, _ body: (Bytes) -> Int32) throws {
      _ = try about(path.text) { try Errno.check(body(base + path + [0])) }
    }
    try walk { path in
      try call(path) { eddy_fs_make($0, FileKind.directory.rawValue, [0]) }
    } visit: { node, path, first in
      total.files += 1
      if let first { return try call(path) { eddy_fs_link(base + first + [0], $0, true) } }
      total.bytes += node.size
      var attributes = node.attributes
      if node.kind == .regular {
        try call(path) { eddy_fs_link(waitingPath(of: node) + [0], $0, false) }
      } else if node.kind != .directory {
        try call(path) { eddy_fs_make($0, attributes.mode, node.content + [0]) }
      }
      if !setsOwners { attributes.mode |= node.kind == .directory ? 0o700 : 0o400 }
      try call(path) { eddy_fs_set($0, &attributes, setsOwners) }
    }
    return total
  }

  /// Whether this process can give files to other users, by a trial with a folder that stays.
  static func canSetOwners(tryingWith folder: String) -> Bool {
    var attributes = plainFolder
    (attributes.user, attributes.group) = (65534, 65533)
    let path = folder.bytes + [0]
    return eddy_fs_make(path, attributes.mode, [0]) == 0 && eddy_fs_set(path, &attributes, true) == 0
  }
}

extension ImageStore.Problem {
  static let tooDeep = Problem("the path is more than \(FileTree.deepestFolder) directories deep")
}
