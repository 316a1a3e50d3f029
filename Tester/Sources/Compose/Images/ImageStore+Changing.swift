extension ImageStore {
  /// Unpacks the images of an archive or a folder, or for `-` of standard input.
  ///
  /// - Parameter name: The name for its only image, or that of the one to take. Without it the images have their
  ///   tags, or else the name of the file.
  /// - Returns: The images under each new name, and notes on ignored images.
  package func add(_ path: String, as name: String? = nil) throws(Problem) -> (
    entries: [Entry], notes: [String]
  ) {
    let subject = path == "-" ? "standard input" : path
    return try about(nil) {
      let name = try name.map(Self.parse)
      if path != "-" { _ = try about(path) { try Files.status(of: path.bytes) } }
      return try StoreChange.make(in: self) { change in
        try about(subject) {
          try add(path == "-" ? path : Self.absolute(path), typed: path, as: name, change)
        }
      }
    }
  }

  /// - Parameter engineID: The ID under which a container engine knows the image.
  func add(_ path: String, typed: String, as name: ImageName?, engineID: String? = nil, _ change: StoreChange)
    throws -> (
      entries: [Entry], notes: [String]
    )
  {
    let source = try ImageSource(path, for: change)
    var labels = try name.map { [try source.labels.choose($0)] } ?? source.labels.supported()
    for index in labels.indices where name != nil || labels[index].names.isEmpty {
      let ofFile = ImageName.stem(of: path) + (labels.count > 1 ? "@\(labels[index].digest)" : "")
      guard let name = name ?? ImageName(ofFile) else {
        throw Problem("the image has no name. Specify a name: eddy image add \(typed) NAME")
      }
      labels[index].names = [name.text]
    }
    var entries: [Entry] = []
    for label in labels {
      let digest = try source.unpack(label)
      for name in label.names {
        change.catalogue.names[name] = ImageLabel(
          digest: digest, manifests: label.manifests + [engineID].compactMap { $0 == digest ? nil : $0 })
        if let entry = try entry(name, digest: digest) { entries.append(entry) }
      }
    }
    let notes = source.labels.compactMap { label -> String? in
      guard name == nil, let platform = label.platform, let other = label.names.first,
        !entries.contains(where: { $0.name == other })
      else { return nil }
      return "ignored image \(other): its platform \(platform) is not supported"
    }
    return (entries, notes)
  }

  static func parse(_ text: String) throws -> ImageName {
    guard let name = ImageName(text) else {
      throw Problem(
        """
        invalid image name '\(text)'. Use a name such as redis, redis:7 or ghcr.io/owner/app:v1, in \
        lowercase before the colon
        """
      )
    }
    return name
  }

  /// Removes a name, an archive's path, or all that stands for the image whose digest begins so. Returns what it removed.
  ///
  /// An image's files go with its last name. Those that a run uses go with the next change after the run.
  package func remove(_ text: String) throws(Problem) -> [String] {
    try about(nil) {
      _ = try references(text, in: Catalogue(cataloguePath))
      return try StoreChange.make(in: self) { change in
        let names = try references(text, in: change.catalogue)
        for name in names { (change.catalogue.names[name], change.catalogue.archives[name]) = (nil, nil) }
        return names
      }
    }
  }

  private func references(_ text: String, in catalogue: Catalogue) throws -> [String] {
    let all = catalogue.references
    for name in [ImageName(text)?.text, Self.absolute(text)] {
      if let found = all.first(where: { $0.name == name }) { return [found.name] }
    }
    let start = text.hasPrefix("sha256:") ? text : "sha256:\(text)"
    let found = start.count < "sha256:".count + 4 ? [] : all.filter { $0.digest.hasPrefix(start) }
    if Set(found.map(\.digest)).count > 1 {
      throw Problem("the digest prefix \(text) matches several images. Use a longer prefix")
    }
    if found.isEmpty { throw Problem("image \(text) not found. \(Self.sentence(on: all.map(\.name)))") }
    return found.map(\.name)
  }

  /// Says which names there are.
  static func sentence(on names: [String]) -> String {
    let (sorted, most) = (Set(names).sorted(), 20)
    if sorted.isEmpty { return "No images have been added yet" }
    let rest = sorted.count > most ? " and \(sorted.count - most) more" : ""
    return "Available images: \(sorted.prefix(most).joined(separator: ", "))\(rest)"
  }
}
