import EddyWire

/// A folder or an archive from which a change of the store takes images.
struct ImageSource {
  private let archive: Archive
  private let change: StoreChange
  /// None if the source is a root file system.
  private let images: [PackedImage]

  /// - Parameter path: `-` for standard input.
  init(_ path: String, for change: StoreChange) throws {
    let archive = try Archive(path, copy: change.newPath(), searchPath: change.store.searchPath)
    (self.archive, self.change) = (archive, change)
    images =
      archive.hasManifests ? try Manifests.images(in: archive, repository: ImageName.stem(of: path)) : []
  }

  /// A root file system has one, whose digest is empty until it is unpacked.
  var labels: [ImageLabel] { archive.hasManifests ? images.map(\.label) : [ImageLabel(digest: "")] }

  /// Puts an image into the store, and returns its digest. One that is there already is only verified.
  func unpack(_ label: ImageLabel) throws -> String {
    guard let image = images.first(where: { $0.label.digest == label.digest }) else {
      return try unpackRoot()
    }
    let tree = try change.has(label.digest) ? nil : change.makeTree(hashesFiles: false)
    try image.readLayers(from: archive, into: tree, searchPath: change.store.searchPath)
    if let tree {
      try change.keep(tree, as: label.digest, configuration: image.configuration["config"] ?? .null)
    }
    return label.digest
  }

  private func unpackRoot() throws -> String {
    let tree = try change.makeTree(hashesFiles: true)
    if let folder = archive.folder { try tree.copy(folder, store: change.store.folder) }
    if let bytes = archive.whole { try Layer(reading: bytes, for: tree, isOfImage: false).apply() }
    if tree.root.children.isEmpty { throw Problem("the root file system is empty") }
    let digest = try tree.digest
    if try !change.has(digest) { try change.keep(tree, as: digest, configuration: .null) }
    return digest
  }
}
