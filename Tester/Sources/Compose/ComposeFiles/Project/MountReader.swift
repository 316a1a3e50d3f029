import EddyProcess
import EddyServices

/// Reads `volumes`, `tmpfs`, `configs` and `secrets` of the services of a project.
struct MountReader {
  typealias Mount = ServiceFiles.Mount

  private static let options = [
    "ro", "rw", "z", "Z", "U", "cached", "delegated", "consistent", "nocopy", "shared", "slave", "private",
    "rshared", "rslave", "rprivate",
  ]
  private static let mountLimit = 200
  private static let targetLimit = 500

  private let project: Project
  /// The names of the volumes that the file does not name, by what they stand for.
  private var names: [String: String] = [:]
  private var taken: Set<String> = []
  private var external: Set<String> = []
  /// The sources that do not exist, as they are written.
  private(set) var missing: [String] = []
  private var missingPaths: Set<String> = []

  init(_ project: Project) { self.project = project }

  /// - Parameter node: The name of the service, or of one of its replicas.
  mutating func files(of service: Project.Service, node: String, image: Image?) throws -> ServiceFiles {
    var mounts: [String: Mount] = [:]
    func add(_ mount: Mount, _ entry: Value) throws {
      guard mount.target != "/" else { throw entry.problem("the mount target cannot be /") }
      guard mount.target.utf8.count <= Self.targetLimit else {
        throw entry.problem("the mount target is too long (the limit is \(Self.targetLimit) bytes)")
      }
      mounts[mount.target] = mount
      guard mounts.count <= Self.mountLimit else {
        throw entry.problem("too many mounts (the limit is \(Self.mountLimit) per service)").fatal
      }
    }
    let problems = project.variables.notes.problems
    for entry in try service.value["volumes"]?.items() ?? [] {
      try problems.attempt {
        try add(
          volume(entry.scalar == nil ? entry : Self.longForm(of: entry), of: service, node: node), entry)
      }
    }
    for entry in try service.value["tmpfs"]?.oneOrMore() ?? [] {
      try problems.attempt { try add(entry.shortTmpfs(notes: service.variables.notes), entry) }
    }
    for (section, folder) in [("configs", "/"), ("secrets", "/run/secrets")] {
      for entry in try service.value[section]?.items() ?? [] {
        try problems.attempt {
          try add(file(entry, of: section, in: folder, variables: service.variables), entry)
        }
      }
    }
    for target in (image?.volumes ?? []).map({ Paths.join("/", $0) })
    where mounts[target] == nil && target != "/" {
      mounts[target] = Mount(unnamed(node, target), at: target)
    }
    var files = ServiceFiles()
    files.image = image?.root
    files.mounts = mounts.values.sorted { $0.target < $1.target }
    return files
  }

  /// A volume for a path. No declared volume has an `@` in its name.
  private mutating func unnamed(_ owner: String, _ path: String) -> Mount.Source {
    if let name = names[owner + path] { return .volume(name) }
    let plain = path.utf8.dropFirst().suffix(40).map { $0.isInName ? $0 : UInt8(ascii: "-") }
    var name = "\(owner)@\(String(decoding: plain, as: UTF8.self))"
    if !taken.insert(name).inserted { name += ".\(names.count)" }
    names[owner + path] = name
    return .volume(name)
  }

  /// The map that `[SOURCE:]TARGET[:OPTIONS]` stands for.
  private static func longForm(of entry: Value) throws -> Value {
    var parts = try entry.text().split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard parts.count <= 3, !parts.contains("") else { throw entry.mismatch("[SOURCE:]TARGET[:OPTIONS]") }
    let given = parts.count == 3 ? parts.removeLast().split(separator: ",").map(String.init) : []
    if let unknown = given.first(where: { !options.contains($0) }) {
      throw entry.problem("unknown volume option \(unknown.quoted). Valid options include ro and rw")
    }
    let text = entry.entry
    let isPath = parts.count == 2 && "./~".utf8.contains(parts[0].utf8.first ?? 0)
    var entries = [
      text("type", isPath ? "bind" : "volume"), text("target", parts[parts.count - 1]),
      text("read_only", "\(given.contains("ro"))"),
      entry.with(.map([text("create_host_path", "true")])).named("bind"),
      entry.with(.map([text("nocopy", "\(given.contains("nocopy"))")])).named("volume"),
    ]
    if parts.count == 2 { entries.append(text("source", parts[0])) }
    return entry.with(.map(entries))
  }

  private mutating func volume(_ entry: Value, of service: Project.Service, node: String) throws -> Mount {
    try entry.allow([
      "type", "source", "target", "read_only", "consistency", "bind", "volume", "tmpfs", "image",
    ])
    try entry["bind"]?.allow(["propagation", "create_host_path", "recursive", "selinux"])
    try entry["volume"]?.allow(["nocopy", "subpath", "labels"])
    try entry["tmpfs"]?.allow(["size", "mode"])
    if let part = entry["volume"]?["subpath"] {
      throw part.unsupported("declare a separate volume for the subdirectory")
    }
    let target = try entry.required("target").absolutePath()
    let type = try entry.required("type")
    let source: Mount.Source
    switch try type.text() {
    case "tmpfs": source = .memory
    case "volume":
      source = try entry["source"].map { try named($0, service.variables) } ?? unnamed(node, target)
    case "bind":
      let mayMiss = try entry["bind"]?["create_host_path"]?.flag() ?? false
      source = try bound(entry.required("source"), service.variables, mayMiss: mayMiss)
    default: throw type.mismatch("bind, volume or tmpfs")
    }
    var mount = Mount(source, at: target, isReadOnly: try entry["read_only"]?.flag() ?? false)
    mount.copiesCoveredFiles = try entry["volume"]?["nocopy"]?.flag() != true
    if case .volume(let name) = source { mount.isExternal = external.contains(name) }
    if source == .memory, let options = entry["tmpfs"] { mount.tmpfs = try options.longTmpfsOptions() }
    return mount
  }

  /// For a source that is missing Docker makes a folder. A volume takes its place, and the machine stays as it is.
  private mutating func bound(_ source: Value, _ variables: Variables, mayMiss: Bool) throws -> Mount.Source {
    let path = try source.path(variables)
    if ["docker.sock", "podman.sock"].contains(path.pathNames.last) {
      throw source.problem("\(path) is not supported: Eddy does not use a container engine")
    }
    if let real = Paths.real(path) { return .path(real) }
    guard mayMiss else { throw source.problem("no such file or directory: \(path)") }
    if missingPaths.insert(path).inserted { missing.append(try source.text()) }
    return unnamed("", Paths.join("/", path))
  }

  private mutating func named(_ source: Value, _ variables: Variables) throws -> Mount.Source {
    let name = try source.text()
    guard name.isPlainName else {
      throw source.problem("invalid volume name \(name.quoted). To mount a path, start it with ./ or /")
    }
    let volume = try project.declaration(of: name, in: "volumes", usedAt: source.place)
    try volume.allow(["name", "driver", "driver_opts", "external", "labels"])
    let options = volume["driver_opts"]
    if let device = options?["device"], options?["o"]?.scalar?.contains("bind") == true {
      return try bound(device, variables, mayMiss: false)
    }
    let actualName: String = try volume["name"]?.hostName() ?? name
    if options?["type"]?.scalar == "tmpfs", let options {
      variables.notes.ignore("driver_opts", at: options.keyPlace)
    } else if try volume["external"].map({ try $0.isMap || $0.flag() }) == true {
      external.insert(actualName)
      variables.notes.warn(
        "\(volume.keyPlace): the external volume \(name) starts as a new volume in each run.")
    } else if try volume["driver"]?.scalar ?? "local" != "local" || options?.entries().isEmpty == false {
      variables.notes.warn(
        "\(volume.keyPlace): ignored the driver of the volume \(name), which starts as a new local volume in each run."
      )
    }
    return .volume(actualName)
  }

  private static func content(of source: Mount.Source) -> String? {
    if case .text(let text, _) = source { return text }
    guard case .path(let path) = source, FileSystem.info(of: path)?.isRegular == true else { return nil }
    return (try? FileSystem.bytes(of: path, limit: 1 << 20)).map { String(decoding: $0, as: UTF8.self) }
  }

  /// A config or a secret.
  private mutating func file(_ entry: Value, of section: String, in folder: String, variables: Variables)
    throws
    -> Mount
  {
    if entry.scalar == nil { try entry.allow(["source", "target", "uid", "gid", "mode"]) }
    let name = try (entry.scalar == nil ? entry.required("source") : entry).text()
    let declared = try project.declaration(of: name, in: section, usedAt: entry.place)
    let others = ["external", "driver", "driver_opts", "template_driver"]
    try declared.allow(["file", "content", "environment", "name", "labels"] + others)
    if let other = others.compactMap({ declared[$0] }).first(where: { $0.scalar != "false" }) {
      throw other.unsupported("\(section) must come from a file, an environment variable or the content key")
    }
    for key in ["uid", "gid"] + (declared["file"] == nil ? [] : ["mode"]) where entry[key] != nil {
      variables.notes.ignore(key, at: entry.place)
    }
    var mode = try declared["file"] == nil ? entry["mode"]?.fileMode() ?? 0o444 : 0
    // The file belongs to root, so its intended owner needs the permissions as any other user.
    if entry["uid"] != nil || entry["gid"] != nil { mode |= (mode >> 6 | mode >> 3) & 0o7 }
    let source: Mount.Source
    if let content = declared["content"] {
      source = .text(try content.text(), mode: mode)
    } else if let variable = declared["environment"] {
      guard let text = variables.use(try variable.text()) else {
        throw variable.problem("environment variable \(try variable.text()) is not set")
      }
      source = .text(text, mode: mode)
    } else {
      source = try bound(declared.required("file"), variables, mayMiss: false)
    }
    if section == "secrets", let text = Self.content(of: source) {
      variables.notes.secrets.append((declared["environment"]?.scalar ?? name, text))
    }
    return Mount(source, at: Paths.join(folder, try entry["target"]?.text() ?? name), isReadOnly: true)
  }
}
