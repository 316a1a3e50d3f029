import CEddyProcess
import EddyProcess

/// The changes that a tar archive makes to a tree.
struct Layer {
  private struct Entry {
    var path: [Bytes]
    /// For a hard link, the file that its target is in the layers below, if any.
    var node: FileTree.Node?
    /// The target of a hard link.
    var target: [Bytes]?
  }

  /// The beginning of a name that removes the rest of the name from the layers below.
  private static let whiteout = ".wh.".bytes
  /// The name that empties its folder in the layers below.
  private static let opaque = ".wh..wh..opq".bytes

  private let tree: FileTree
  private var entries: [Entry] = []
  /// The name is nil for all that the folder has.
  private var removals: [(folder: [Bytes], name: Bytes?)] = []

  /// Reads an archive. The tree's folders do not change yet.
  ///
  /// - Parameter isOfImage: False for the archive of a whole root, in which no name is a whiteout.
  init(reading source: BufferedSource, for tree: FileTree, isOfImage: Bool) throws {
    self.tree = tree
    var reader = TarReader(source, mayLackEnd: isOfImage)
    while let header = try reader.next() {
      try about(header.path.text) {
        guard let path = header.path.namesBelowRoot else {
          throw Problem("the path escapes the root directory")
        }
        if isOfImage, path.contains(where: { $0.starts(with: Self.whiteout) }) { return try addRemoval(path) }
        try add(header, at: path, &reader)
      }
    }
  }

  private mutating func add(_ header: TarHeader, at path: [Bytes], _ reader: inout TarReader) throws {
    let attributes = try header.attributes()
    guard !path.isEmpty else {
      // The root keeps its attributes, as in Docker: those of a temporary folder would lock all users out.
      if attributes.kind == .directory { return }
      throw Problem("the root is not a directory")
    }
    guard header.isHardLink else {
      let node = try tree.makeNode(attributes, target: header.target) { try reader.readContent($0) }
      return entries.append(Entry(path: path, node: node))
    }
    guard let target = header.target.namesBelowRoot else {
      throw Problem("the hard link to \(header.target.text) escapes the root directory")
    }
    entries.append(Entry(path: path, node: try? tree.node(at: target[...]), target: target))
  }

  private mutating func addRemoval(_ path: [Bytes]) throws {
    let (folder, last) = (Array(path.dropLast()), path[path.count - 1])
    // The file system aufs keeps its own data in folders with such names.
    if folder.contains(where: { $0.starts(with: Self.whiteout) }) { return }
    let name = Bytes(last.dropFirst(Self.whiteout.count))
    if name == .above { throw Problem("the whiteout entry points outside its directory") }
    removals.append((folder, last == Self.opaque ? nil : name))
  }

  /// Changes the tree. Whiteouts come first, wherever they are in the archive: they only concern the layers below.
  func apply() throws {
    let paths = Set(removals.isEmpty ? [] : entries.map { $0.path[...] })
    let folders = removals.map { removal -> FileTree.Node? in
      // A whiteout in a folder that takes the place of a symbolic link does not reach the link's target.
      let isBehindReplacedLink = removal.folder.indices.contains { end in
        paths.contains(removal.folder[...end])
          && (try? tree.node(at: removal.folder[...end]))?.kind != .directory
      }
      return isBehindReplacedLink ? nil : try? tree.folder(at: removal.folder[...], makes: false)
    }
    for (folder, removal) in zip(folders, removals) {
      if let name = removal.name { folder?.children[name] = nil } else { folder?.children = [:] }
    }
    for entry in entries { try about(Self.text(entry.path)) { try place(entry) } }
  }

  private func place(_ entry: Entry) throws {
    guard let node = try entry.target.flatMap({ try tree.node(at: $0[...]) }) ?? entry.node,
      entry.target == nil || node.kind != .directory
    else { throw Problem("the hard link target \(Self.text(entry.target ?? [])) is not a file in the image") }
    let (folder, name) = (
      try tree.folder(at: entry.path.dropLast(), makes: true), entry.path[entry.path.count - 1]
    )
    if node.kind == .directory, let old = folder?.children[name], old.kind == .directory {
      old.attributes = node.attributes
    } else {
      folder?.children[name] = node
    }
  }

  private static func text(_ path: [Bytes]) -> String { path.map(\.text).joined(separator: "/") }
}
