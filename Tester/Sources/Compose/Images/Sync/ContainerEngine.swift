import EddyDigest
import EddyEventLoop
import EddyProcess
import EddyServices

/// The installed programs that build and pull images. Eddy has no builder or registry client of its own.
package struct ContainerEngine {
  package enum Kind: String, CaseIterable, Sendable {
    case docker, podman
    /// Buildah builds, and Skopeo pulls.
    case buildah
  }

  /// An image that can be imported.
  struct Source {
    /// Changes whenever the image does.
    let id: String
    /// Writes the image to standard output, as `docker save` does.
    let export: EngineCommand
  }

  private static let platform = ImageLabel.supportedPlatform

  package let kind: Kind
  /// The path of docker, podman or buildah; nil if only Skopeo is installed.
  private let program: String?
  private let skopeo: String?

  /// Chooses the first engine that works.
  ///
  /// - Parameter choice: The value of `--engine`.
  package init(_ choice: Kind? = nil, searchPath: String) throws(ImageStore.Problem) {
    var reasons: [String] = []
    for kind in choice.map({ [$0] }) ?? Kind.allCases {
      let program = FileSystem.executable(kind.rawValue, in: searchPath)
      let skopeo = kind == .buildah ? FileSystem.executable("skopeo", in: searchPath) : nil
      if program == nil, skopeo == nil {
        reasons.append("\(kind.rawValue) is not installed")
      } else if let program, kind != .buildah, EngineCommand(program, ["info"]).firstWord == nil {
        reasons.append("'\(kind.rawValue) info' fails")
      } else {
        (self.kind, self.program, self.skopeo) = (kind, program, skopeo)
        return
      }
    }
    throw Problem(
      "no container engine works: \(reasons.joined(separator: ", ")). Install Docker, Podman, or Buildah and Skopeo"
    )
  }

  /// Such as `buildah and skopeo`.
  package var name: String {
    [program.map { _ in kind.rawValue }, skopeo.map { _ in "skopeo" }].compactMap(\.self).joined(
      separator: " and ")
  }

  /// The engine's cache makes this fast if nothing has changed.
  func build(_ build: ImageBuild, as name: ImageName) throws -> Source {
    guard let program else { throw Problem("Skopeo cannot build images. Install Buildah too") }
    var arguments = ["build"]
    if kind != .docker {
      // Podman and Buildah would write the OCI format, which has no HEALTHCHECK.
      arguments += ["--format=docker", "--layers"]
    } else if Self.usesBuildx(program) {
      arguments.append("--load")
      // An attestation gives an unchanged image a new ID. Old versions of buildx reject --provenance=false.
      try System.setVariable("BUILDX_NO_DEFAULT_ATTESTATIONS", to: "1")
    }
    arguments += ["--platform=\(Self.platform)", "--tag=\(name.builtText(by: kind))"]
    if build.inlineDockerfile != nil {
      arguments.append("--file=-")
    } else if let file = build.dockerfile {
      let isLocal = build.context.hasPrefix("/") && !file.hasPrefix("/")
      arguments.append("--file=\(isLocal ? build.context + "/" : "")\(file)")
    }
    arguments += (build.target.map { ["--target=\($0)"] } ?? []) + build.arguments.map { "--build-arg=\($0)" }
    for (variable, value) in build.secretVariables { try System.setVariable(variable, to: value) }
    var command = EngineCommand(program, arguments + build.flags + [build.context])
    command.input = build.inlineDockerfile ?? ""
    try command.run()
    return try storedImage(name.builtText(by: kind), after: command)
  }

  /// Whether `docker build` runs buildx instead of the legacy builder.
  private static func usesBuildx(_ docker: String) -> Bool {
    let setting: String = System.environment["DOCKER_BUILDKIT"] ?? ""
    if ["0", "f", "false"].contains(setting.lowercased()) { return false }
    return EngineCommand(docker, ["buildx", "version"]).firstWord != nil
  }

  /// False for Skopeo, which pulls straight into Eddy's image store.
  var keepsPulledImages: Bool { skopeo == nil }

  /// Asks the registry for the current image. Skopeo downloads the layers only when the image is exported.
  func pull(_ name: ImageName) throws -> Source {
    let isInsecure = name.isOnLoopback && kind != .docker
    // Buildah must update its own copy, or the next sync would go back to it.
    if let skopeo, storedImage(name.qualifiedText) == nil {
      let (platform, source) = (
        ["--override-os=linux", "--override-arch=amd64"], "docker://\(name.qualifiedText)"
      )
      var id = ""
      let inspect =
        ["inspect", "--config", "--raw"] + platform + (isInsecure ? ["--tls-verify=false"] : []) + [source]
      try EngineCommand(skopeo, inspect).read {
        id = SHA256(try FileSystem.bytes(of: $0, limit: 16 << 20)).digest
      }
      let copy = ["copy", "--quiet"] + platform + (isInsecure ? ["--src-tls-verify=false"] : [])
      return Source(id: id, export: EngineCommand(skopeo, copy + [source, "docker-archive:/dev/stdout"]))
    }
    let flags = ["--platform=\(Self.platform)"] + (isInsecure ? ["--tls-verify=false"] : [])
    let policy = kind == .buildah ? ["--policy=always"] : []
    let command = EngineCommand(program ?? "", ["pull"] + flags + policy + [name.qualifiedText])
    try command.run()
    return try storedImage(name.qualifiedText, after: command)
  }

  /// The image that the engine would run under a name without pulling.
  func image(named name: ImageName) -> Source? {
    if kind == .docker { return storedImage(name.text) }
    if let local = name.local, let built = storedImage(local.text) { return built }
    return storedImage(name.qualifiedText)
  }

  /// The image that the engine has in its own storage.
  private func storedImage(_ name: String) -> Source? {
    guard let program else { return nil }
    let inspect =
      kind == .buildah
      ? ["inspect", "--type=image", "--format={{.FromImageID}}"] : ["image", "inspect", "--format={{.Id}}"]
    guard let id = EngineCommand(program, inspect + [name]).firstWord else { return nil }
    let export = kind == .buildah ? ["push", "--quiet", name, "docker-archive:/dev/stdout"] : ["save", name]
    return Source(id: "sha256:" + id.trimmingPrefix("sha256:"), export: EngineCommand(program, export))
  }

  private func storedImage(_ name: String, after command: EngineCommand) throws -> Source {
    guard let source = storedImage(name) else {
      throw Problem("\(command.title) succeeded, but did not store the image")
    }
    return source
  }
}

extension ImageName {
  fileprivate func builtText(by engine: ContainerEngine.Kind) -> String {
    engine == .docker ? text : local?.text ?? qualifiedText
  }
}
