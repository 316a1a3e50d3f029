import CEddyProcess
import EddyProcess

extension FileTree {
  /// Takes the files of a folder of the machine. Links are not followed. A folder on which something is mounted
  /// stays empty, and so does the store's.
  func copy(_ source: String, store: String) throws {
    let (top, store) = (try Files.status(of: source.bytes), try Files.status(of: store.bytes))
    var linked: [[UInt64]: Node] = [:]
    func fill(_ folder: Node, from path: Bytes, depth: Int) throws {
      if depth >= Self.deepestFolder { try about(path.text) { throw Problem.tooDeep } }
      for name in try about(path.text, { try FileSystem.entries(ofBytes: path) }) {
        let path = path.appending(name)
        let status = try about(path.text) { try Files.status(of: path, followsLink: false) }
        let identity = [status.device, status.inode]
        let node = try linked[identity] ?? about(path.text) { try copy(path, Attributes(status)) }
        folder.children[name] = node
        if node.kind != .directory {
          if status.links > 1 { linked[identity] = node }
        } else if status.device == top.device, identity != [store.device, store.inode] {
          try fill(node, from: path, depth: depth + 1)
        }
      }
    }
    if (top.device, top.inode) == (store.device, store.inode) {
      throw Problem("this directory is the image store itself")
    }
    try fill(root, from: source.bytes, depth: 0)
  }

  private func copy(_ path: Bytes, _ attributes: Attributes) throws -> Node {
    try makeNode(
      attributes, target: attributes.kind == .symbolicLink ? FileSystem.targetOfLink(bytes: path) : []
    ) {
      try BufferedSource(OpenFile(path)).consume(.max, $0)
    }
  }
}
