import EddyProcess

/// The Compose files of a project and the variables for their interpolation, chosen as Docker Compose chooses them.
struct ProjectFiles {
  private static let names = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"]
  private static let overrideNames = [
    "compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
    "docker-compose.override.yaml",
  ]
  /// Where projects that are set up for Antithesis keep their Compose file.
  private static let antithesisDirectory = "antithesis/config"

  /// At least one. Later files are merged over earlier files.
  let paths: [String]
  let variables: Variables

  /// The directory in which the relative paths of all files begin.
  var directory: String { Paths.folder(of: paths[0]) }

  init(_ file: ComposeFile, variables shell: Variables) throws {
    let isDirectory = Paths.isFolder(file.path) && !file.path.isEmpty
    let start = isDirectory ? file.path : "."
    let listed = (shell.use("COMPOSE_ENV_FILES") ?? "").split(separator: ",").map {
      Paths.join(start, String($0))
    }
    let environmentFiles = (file.environmentFiles.isEmpty ? listed : file.environmentFiles).map {
      ($0, Place?.none)
    }
    var variables = shell
    if isDirectory {
      let local = try shell.adding(environmentFiles, orDefaultIn: start)
      let separator = local.values["COMPOSE_PATH_SEPARATOR"].flatMap { $0.isEmpty ? nil : $0 } ?? ":"
      let chosen = (local.use("COMPOSE_FILE") ?? "").split(separator: separator).map {
        Paths.join(start, String($0))
      }
      paths = try chosen.isEmpty ? Self.search(start, notes: shell.notes) : chosen
      if !chosen.isEmpty { variables = local }
    } else {
      paths = [file.path] + file.overrides
    }
    self.variables = try variables.adding(environmentFiles, orDefaultIn: Paths.folder(of: paths[0]))
  }

  /// The files with default names in a directory, or else in its directory for Antithesis. The preferred file is first.
  static func defaultFiles(in directory: String) -> [String] {
    let own = existing(names, in: directory)
    return own.isEmpty ? existing(names, in: Paths.join(directory, antithesisDirectory)) : own
  }

  private static func existing(_ names: [String], in directory: String) -> [String] {
    let prefix = directory == "." ? "" : directory.hasSuffix("/") ? directory : directory + "/"
    return names.map { prefix + $0 }.filter { Paths.real($0) != nil }
  }

  private static func search(_ directory: String, notes: Notes) throws -> [String] {
    let found = defaultFiles(in: directory)
    guard let file = found.first else {
      throw Problem(
        "no Compose file found in \(directory) or its \(antithesisDirectory) (looked for \(names.listed))")
    }
    let overrides = existing(overrideNames, in: Paths.folder(of: file))
    let forAntithesis = existing(names, in: Paths.join(directory, antithesisDirectory)).prefix(1)
    for choice in [found + forAntithesis.filter { $0 != file }, overrides] where choice.count > 1 {
      notes.add("using \(choice[0]), and not \(Array(choice.dropFirst()).listed). To select a file, use -f")
    }
    return [file] + overrides.prefix(1)
  }
}

extension Variables {
  /// These variables, and for names that they lack the variables of some env files, or else of a directory's `.env`.
  func adding(_ files: [(path: String, origin: Place?)], orDefaultIn directory: String) throws -> Variables {
    var added: [String: String] = [:]
    for (path, origin) in files {
      try EnvironmentFile.read(path, namedAt: origin, variables: self, into: &added)
    }
    let path = Paths.join(directory, ".env")
    let isDisabled = ["1", "t", "true"].contains(values["COMPOSE_DISABLE_ENV_FILE"]?.lowercased())
    if files.isEmpty, !isDisabled, Paths.real(path) != nil, !Paths.isFolder(path) {
      try EnvironmentFile.read(path, namedAt: nil, variables: self, into: &added)
    }
    var result = self
    result.values.merge(added) { own, _ in own }
    return result
  }
}
