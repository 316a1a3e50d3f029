import EddyText
import EddyWire

/// Finds the images of a `docker save` archive or an OCI layout.
struct Manifests {
  private static let mostDescriptors = 10_000
  private static let deepestList = 8

  private let archive: Archive
  /// The repository of images of which a layout has only the tag.
  private let repository: String
  private var descriptorCount = 0

  /// The images, each once. Like `docker load`, it prefers `manifest.json` to `index.json`.
  static func images(in archive: Archive, repository: String) throws -> [PackedImage] {
    var manifests = Manifests(archive: archive, repository: repository)
    guard archive.has("manifest.json") else {
      guard archive.has("index.json") else { throw Problem("found neither manifest.json nor index.json") }
      return merged(try manifests.ofLayout())
    }
    let saved = try manifests.ofDocker()
    let listed = (try? manifests.ofLayout()) ?? []
    guard saved.contains(where: { $0.label.platform == nil }) else { return merged(saved + listed) }
    return merged(saved).map { image in
      var image = image
      image.label.manifests = listed.filter { $0.label.digest == image.label.digest }.flatMap(
        \.label.manifests)
      return image
    }
  }

  private static func merged(_ images: [PackedImage]) -> [PackedImage] {
    var merged: [PackedImage] = []
    for image in images {
      let label = image.label
      guard label.platform == nil, let index = merged.firstIndex(where: { $0.label.digest == label.digest })
      else {
        merged.append(image)
        continue
      }
      let known = merged[index].label
      merged[index].label.names += label.names.filter { !known.names.contains($0) }
      merged[index].label.manifests += label.manifests.filter { !known.manifests.contains($0) }
    }
    return merged
  }

  private func ofDocker() throws -> [PackedImage] {
    guard case .array(let entries) = try archive.document("manifest.json").value else {
      throw Problem("manifest.json is not a list of images in the 'docker save' format")
    }
    guard entries.count <= Self.mostDescriptors else { throw Problem("manifest.json lists too many images") }
    return try entries.map { entry in
      guard let path = entry["Config"]?.text else {
        throw Problem("an image in manifest.json has no Config field")
      }
      var image = try PackedImage(configuration: path, layers: entry["Layers"]?.strings ?? [], in: archive)
      image.label.names = (entry["RepoTags"]?.strings ?? []).compactMap { ImageName($0)?.text }
      return image
    }
  }

  private mutating func ofLayout() throws -> [PackedImage] {
    let index = try archive.document("index.json")
    return try images(ofList: index.value, names: [], digests: [])
  }

  /// - Parameter digests: Those of the lists that lead to this one.
  private mutating func images(ofList list: JSONValue, names: [String], digests: [String]) throws
    -> [PackedImage]
  {
    var found: [PackedImage] = []
    var namesWithPlainBuild: Set<[String]> = []
    // A build for all processors of a platform goes before one for a variant of them.
    let descriptors = list["manifests"]?.elements ?? []
    func isVariant(_ descriptor: JSONValue) -> Bool {
      descriptor["platform"]?["variant"]?.text ?? "v1" != "v1"
    }
    for descriptor in descriptors.filter({ !isVariant($0) }) + descriptors.filter(isVariant) {
      descriptorCount += 1
      guard descriptorCount <= Self.mostDescriptors, digests.count < Self.deepestList else {
        throw Problem("index.json references too many manifests")
      }
      let names = names.isEmpty ? self.names(of: descriptor) : names
      let platform = ImageLabel.platform(descriptor["platform"])
      let path = try Self.path(of: descriptor)
      // Attestations have no platform. Of a list, `docker save` writes only the platforms that were pulled.
      if platform == "unknown/unknown" || descriptor["annotations"]?["vnd.docker.reference.type"] != nil
        || !archive.has(path) && (!digests.isEmpty || platform != nil)
        || platform == nil && isVariant(descriptor) && namesWithPlainBuild.contains(names)
      {
        continue
      }
      let images =
        try platform.map { [PackedImage(for: $0)] } ?? images(at: path, names: names, digests: digests)
      if platform == nil { namesWithPlainBuild.insert(names) }
      for var image in images {
        if image.label.names.isEmpty { image.label.names = names }
        found.append(image)
      }
    }
    return found
  }

  private mutating func images(at path: String, names: [String], digests: [String]) throws -> [PackedImage] {
    let (manifest, digest) = try archive.document(path)
    if manifest["manifests"] != nil {
      return try images(ofList: manifest, names: names, digests: digests + [digest])
    }
    guard let configuration = manifest["config"] else { throw Problem("\(path) is not an image manifest") }
    // Signatures and other artifacts.
    let type = configuration["mediaType"]?.text
    guard type?.contains(".image.") ?? true, manifest["subject"] == nil else { return [] }
    var image = try PackedImage(
      configuration: Self.path(of: configuration),
      layers: (manifest["layers"]?.elements ?? []).map(Self.path),
      in: archive)
    image.label.manifests = digests + [digest]
    return image.label.platform == "unknown/unknown" ? [] : [image]
  }

  private func names(of descriptor: JSONValue) -> [String] {
    let annotations = descriptor["annotations"]
    let reference = annotations?["org.opencontainers.image.ref.name"]?.text.map { text in
      text.contains { "/:".contains($0) } ? text : "\(repository):\(text)"
    }
    return (annotations?["io.containerd.image.name"]?.text ?? reference).flatMap(ImageName.init).map {
      [$0.text]
    } ?? []
  }

  private static func path(of descriptor: JSONValue) throws -> String {
    guard let digest = descriptor["digest"]?.text, ImageName.isDigest(digest) else {
      throw Problem("a manifest references \(descriptor["digest"] ?? .null), which is not a SHA-256 digest")
    }
    return "blobs/sha256/\(digest.suffix(64))"
  }
}
