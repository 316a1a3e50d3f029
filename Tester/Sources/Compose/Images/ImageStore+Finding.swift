import CEddyProcess
import EddyProcess
package import EddyServices

extension ImageStore {
  /// The image that a Compose file in `folder` means by `image: NAME`.
  ///
  /// In this order: the path of a root, an archive or a layout; a name in the store; an archive in the folder that has
  /// the name, or is called after it; a root in the folder that is called so.
  package func find(_ name: String, from folder: String) throws(Problem) -> Image {
    try about(nil) {
      let path = Self.absolute(name.hasPrefix("/") ? name : "\(folder.isEmpty ? "." : folder)/\(name)")
      let isThere = !name.isEmpty && Files.kind(of: path) != nil
      if name.hasPrefix("/") || name.hasPrefix(".") || isThere && ImageName.isOfArchive(name) {
        return try about(path) { try image(at: path) }
      }
      var others: [String] = []
      var problems: [String] = []
      if let parsed = ImageName(name) {
        let catalogue = (try? self.folder) == nil ? nil : try Catalogue(cataloguePath)
        if let label = catalogue?.label(of: parsed), let image = try image(label.digest) { return image }
        others = catalogue?.names.keys.sorted() ?? []
        if let image = try image(parsed, beside: Self.absolute(folder), &others, &problems) { return image }
      }
      // A folder that is called like an image often has only its configuration, or what it is built of.
      let files = Archive(folder: path)
      if isThere, files.hasManifests || Files.looksLikeRoot(files.has) && !files.has("Dockerfile") {
        return try about(path) { try image(at: path) }
      }
      if isThere { problems.append("To use \(path) as the image, write ./\(name)") }
      if ImageName.isOfArchive(name) { throw Problem("archive \(path) not found") }
      if !isThere { _ = try Self.parse(name) }
      let hints = (others.isEmpty ? [] : [Self.sentence(on: others)]) + problems
      var problem = Problem((["image \(name) not found"] + hints).joined(separator: ". "))
      problem.hints = hints
      throw problem
    }
  }

  /// The image of a service, under the first of its names that is found.
  package func find(_ request: ImageRequest) throws(Problem) -> Image {
    do {
      return try find(request.name, from: request.directory)
    } catch {
      let others = request.names.dropFirst().lazy.compactMap { try? find($0, from: request.directory) }
      guard error.hints != nil, let image = others.first else { throw error }
      return image
    }
  }

  private func image(at path: String) throws -> Image {
    let isFolder = try Files.status(of: path.bytes).kind == .directory
    if isFolder, !Archive(folder: path).hasManifests { return Image(root: path) }
    return try image(ofArchive: path, called: nil)
  }

  /// - Parameters:
  ///   - others: Gets the names that the archives have.
  ///   - problems: Gets a sentence for each archive that cannot be read.
  private func image(
    _ name: ImageName, beside folder: String, _ others: inout [String], _ problems: inout [String]
  ) throws -> Image? {
    let paths = ((try? FileSystem.entries(of: folder)) ?? []).filter(ImageName.isOfArchive).map {
      "\(folder)/\($0)"
    }
    let namesakes =
      paths.filter { name.isName(ofFile: $0, withTag: true) }
      + paths.filter { name.isName(ofFile: $0, withTag: false) }
    var namesake: String?
    // The likely ones come first, so that others need not be read.
    for path in namesakes + paths.filter({ !namesakes.contains($0) }) {
      let labels: [ImageLabel]
      do { labels = try about(path) { try self.labels(ofArchive: Self.absolute(path)) } } catch {
        if namesakes.contains(path) { throw error }
        problems.append("Ignored \(error)")
        continue
      }
      if labels.contains(where: { $0.isCalled(name) }) {
        return try about(path) { try image(ofArchive: Self.absolute(path), called: name) }
      }
      others += labels.flatMap(\.names)
      // `redis.tar` with redis:6 stands for `redis`, but not for `redis:7`.
      let fits =
        name.isName(ofFile: path, withTag: true) || name.tag == ImageName.usualTag
        || labels.allSatisfy(\.names.isEmpty)
      if namesake == nil, namesakes.contains(path), fits, name.digest == nil { namesake = path }
    }
    return try namesake.map { path in try about(path) { try image(at: Self.absolute(path)) } }
  }

  /// A text that changes whenever an archive does. The files of a layout are named by digests, which its index has.
  private static func stamp(of path: String) throws -> String {
    let status = try Files.status(of: path.bytes)
    guard [.regular, .directory].contains(status.kind) else {
      throw Problem("not a regular file or directory")
    }
    let parts = ["index.json", "manifest.json"].compactMap { try? Files.status(of: "\(path)/\($0)".bytes) }
    return ([status] + parts).map { "\($0.inode) \($0.size) \($0.changed)" }.joined(separator: " ")
  }

  /// Nil if the catalogue does not know the archive as it is now.
  private static func labels(of path: String, in catalogue: Catalogue) throws -> [ImageLabel]? {
    try catalogue.archives[path].flatMap { $0.stamp == (try stamp(of: path)) ? $0.labels : nil }
  }

  private func labels(ofArchive path: String) throws -> [ImageLabel] {
    if let labels = try Self.labels(of: path, in: Catalogue(cataloguePath)) { return labels }
    return try StoreChange.make(in: self) { change in
      // Another process may have read it meanwhile.
      try Self.labels(of: path, in: change.catalogue) ?? Self.read(path, change).labels
    }
  }

  private static func read(_ path: String, _ change: StoreChange) throws -> ImageSource {
    let (stamp, source) = (try stamp(of: path), try ImageSource(path, for: change))
    change.catalogue.archives[path] = Catalogue.KnownArchive(stamp: stamp, labels: source.labels)
    return source
  }

  /// Unpacks an image of an archive, unless that was done.
  private func image(ofArchive path: String, called name: ImageName?) throws -> Image {
    func known(_ catalogue: Catalogue) throws -> Image? {
      guard let label = try Self.labels(of: path, in: catalogue)?.choose(name), !label.digest.isEmpty else {
        return nil
      }
      return try image(label.digest)
    }
    if let image = try known(Catalogue(cataloguePath)) { return image }
    return try StoreChange.make(in: self) { change in
      if let image = try known(change.catalogue) { return image }
      let source = try Self.read(path, change)
      let label = try source.labels.choose(name)
      let digest = try source.unpack(label)
      if label.digest.isEmpty { change.catalogue.archives[path]?.labels = [ImageLabel(digest: digest)] }
      guard let image = try image(digest) else {
        throw Problem("image \(digest) is missing from the image store")
      }
      return image
    }
  }
}
