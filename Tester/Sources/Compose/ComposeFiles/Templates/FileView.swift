import EddyProcess
import EddyServices
import EddyText

/// A service's files as it sees them at its first start, read from outside: its image with its mounts.
struct FileView {
  private let root: String
  /// With targets that have no links in them.
  private(set) var mounts: [ServiceFiles.Mount] = []

  /// - Parameter showsVolumes: If false, volumes are empty.
  init(_ files: ServiceFiles, showsVolumes: Bool = true) {
    root = files.image ?? ""
    for var mount in files.mounts {
      // A volume begins with what it covers.
      if showsVolumes, case .volume = mount.source { continue }
      mount.target = resolve(mount.target) ?? mount.target
      mounts.append(mount)
    }
  }

  /// The path on the machine of what the service finds at `path`; nil if nothing is there.
  func location(of path: String) -> String? { resolve(path).flatMap(locate).flatMap(Paths.real) }

  /// The names in a folder, sorted; nil if it is none.
  func entries(of path: String) throws -> [String]? {
    guard let path = resolve(path) else { return nil }
    let depth = path.pathNames.count
    let mounted = mounts.filter { $0.target != path && $0.target.path(below: path == "/" ? "" : path) != nil }
      .map {
        $0.target.pathNames[depth]
      }
    guard let folder = locate(path), Paths.isFolder(folder) else {
      return mounted.isEmpty ? nil : mounted.uniqued().sorted()
    }
    do {
      return (try FileSystem.entries(of: folder) + mounted).uniqued().sorted()
    } catch {
      throw Problem("cannot read \(folder): \(error)")
    }
  }

  /// The path on the machine for one without links.
  private func locate(_ path: String) -> String? {
    guard let mount = mounts.last(where: { path.path(below: $0.target) != nil }) else { return root + path }
    guard case .path(let source) = mount.source else { return nil }
    return source + String(decoding: path.utf8.dropFirst(mount.target.utf8.count), as: UTF8.self)
  }

  /// The path without links, which are followed within the service's files; nil if they lead in a circle.
  func resolve(_ path: String) -> String? {
    func text(_ path: Paths.Components<String>) -> String { "/" + path.names.joined(separator: "/") }
    return Paths.resolve(Paths.Components("/" + path), parent: "..") {
      locate(text($0)).flatMap { try? FileSystem.targetOfLink($0) }.map(Paths.Components.init)
    }.map(text)
  }
}
