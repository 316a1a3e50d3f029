import EddyProcess
package import EddyServices

/// Brings the images of a Compose project into the image store: `eddy image sync`.
package struct ImageSync {
  package enum Outcome {
    case added(ImageStore.Entry)
    case updated(ImageStore.Entry)
    case upToDate
    /// The image is a directory or an archive of the project.
    case local
  }

  private var store: ImageStore
  private let choice: ContainerEngine.Kind?
  /// Chosen when the first image needs it.
  private var engine: Result<ContainerEngine, Problem>?

  /// Whether to pull even the images that the engine has, unless their policy is `never`.
  package var alwaysPulls = false
  /// Receives a line before each slow step.
  package var announce: (String) -> Void = { _ in }
  /// Receives a sentence on an image that may be outdated.
  package var warn: (String) -> Void = { _ in }

  package init(store: ImageStore, engine choice: ContainerEngine.Kind?) {
    (self.store, self.choice) = (store, choice)
    self.store.holdsImages = false
  }

  /// Each image once, with builds first, because a build can tag the image of another service.
  ///
  /// If one service builds an image that other services only name, the build counts. Otherwise the policy that pulls
  /// most often counts.
  package static func distinct(_ requests: [ImageRequest]) -> [ImageRequest] {
    func key(_ request: ImageRequest) -> String { ImageName(request.name)?.text ?? request.name }

    var seen: Set<String> = []
    let ordered = requests.filter { $0.build != nil } + requests.filter { $0.build == nil }
    var chosen: [ImageRequest] = ordered.filter { seen.insert(key($0)).inserted }
    for index in chosen.indices {
      let name = key(chosen[index])
      for other in requests where key(other) == name && other.pullPolicy > chosen[index].pullPolicy {
        chosen[index].pullPolicy = other.pullPolicy
      }
    }
    return chosen
  }

  package mutating func sync(_ request: ImageRequest) throws -> Outcome {
    let stored = try ImageName(request.name).flatMap { try Catalogue(store.cataloguePath).label(of: $0) }
      .flatMap { try store.entry(request.name, digest: $0.digest) == nil ? nil : $0 }
    if request.build == nil, stored == nil, try isPartOfProject(request) { return .local }
    let name = try ImageStore.parse(request.name)
    guard let source = try source(of: request, name, isStored: stored != nil),
      stored.map({ ($0.manifests + [$0.digest]).contains(source.id) }) != true
    else { return .upToDate }
    announce("Importing \(request.name)")
    var entries: [ImageStore.Entry] = []
    try source.export.read { pipe in
      entries = try StoreChange.make(in: store) {
        try store.add(pipe, typed: pipe, as: name, engineID: source.id, $0)
      }.entries
    }
    guard let entry = entries.first else { throw Problem("\(source.export.title) wrote no image") }
    return stored == nil ? .added(entry) : stored?.digest == entry.digest ? .upToDate : .updated(entry)
  }

  /// Whether an image that has no name in the store is found all the same.
  private func isPartOfProject(_ request: ImageRequest) throws -> Bool {
    do {
      _ = try store.find(request)
      return true
    } catch {
      guard error.hints != nil else { throw error }
      return false
    }
  }

  /// Where the current image is; nil if the stored image stays.
  private mutating func source(of request: ImageRequest, _ name: ImageName, isStored: Bool) throws
    -> ContainerEngine.Source?
  {
    if request.build == nil, isStored, name.digest != nil { return nil }
    let chosen =
      engine ?? Result { () throws(Problem) in try ContainerEngine(choice, searchPath: store.searchPath) }
    engine = chosen
    if let build = request.build {
      let engine = try chosen.get()
      announce("Building \(request.name) with \(engine.kind.rawValue)")
      return try engine.build(build, as: name)
    }
    do {
      let engine = try chosen.get()
      if request.pullPolicy == .never {
        if let source = engine.image(named: name) { return source }
        guard isStored else {
          throw Problem("\(engine.name) does not have the image, and its pull_policy is never")
        }
        return nil
      }
      if request.pullPolicy == .ifMissing, !alwaysPulls {
        if let source = engine.image(named: name) { return source }
        if isStored, !engine.keepsPulledImages { return nil }
      }
      announce("Pulling \(request.name)")
      return try engine.pull(name)
    } catch {
      let cached: ContainerEngine.Source? = try? chosen.get().image(named: name)
      guard isStored || cached != nil else { throw error }
      warn("\(request.name) may be outdated: \(error).")
      return cached
    }
  }
}
