import EddyDigest
import EddyProcess
import EddyText
import EddyWire

/// An image of an archive that has manifests.
struct PackedImage {
  var label: ImageLabel
  private(set) var configuration = JSONValue.null
  /// The paths in the archive, the lowest layer first, with the digests of their decompressed bytes.
  private var layers: [(path: String, digest: String?)] = []

  /// An image that cannot run here, and is not read.
  init(for platform: String) { label = ImageLabel(digest: "", platform: platform) }

  /// Reads an image's configuration.
  init(configuration path: String, layers paths: [String], in archive: Archive) throws {
    let (configuration, digest) = try archive.document(path)
    self.configuration = configuration
    label = ImageLabel(digest: digest, platform: ImageLabel.platform(configuration))
    let digests = configuration["rootfs"]?["diff_ids"]?.strings ?? []
    guard digests.isEmpty else {
      guard digests.count == paths.count else {
        throw Problem("\(path) lists \(digests.count) layers, but its manifest lists \(paths.count)")
      }
      layers = zip(paths, digests).map { ($0, $1) }
      return
    }
    // A configuration without the digests of its layers says nothing of the files.
    var hash = SHA256(digest.bytes)
    for path in paths {
      _ = try about(path) { try BufferedSource(archive.open(path)).consume { hash.add($0) } }
    }
    layers = paths.map { ($0, nil) }
    if !paths.isEmpty { label.digest = hash.digest }
  }

  /// Verifies the digests of the layers, and applies them to a tree if there is one.
  func readLayers(from archive: Archive, into tree: FileTree?, searchPath: String) throws {
    for (index, layer) in layers.enumerated() {
      try about("layer \(index + 1) (\(layer.path))") {
        let packed = HashedSource(try archive.open(layer.path))
        let source = BufferedSource(packed)
        let plain = try Decompressor.program(for: source).map {
          HashedSource(try Decompressor(source, by: $0, searchPath: searchPath))
        }
        let bytes = plain.map(BufferedSource.init) ?? source
        let changes = try tree.map { try Layer(reading: bytes, for: $0, isOfImage: true) }
        try bytes.consume()
        try source.consume()
        try Archive.verify(packed.digest, is: Archive.digest(inPath: layer.path))
        try Archive.verify((plain ?? packed).digest, is: layer.digest)
        try changes?.apply()
      }
    }
  }
}
