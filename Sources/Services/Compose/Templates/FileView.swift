import EddyHistory
import EddyProcess
import EddyServices

/// A service's files as it sees them at its first start, read from outside: its image with its mounts.
struct FileView {
  private static let linkLimit = 40

  private let root: String
  /// With targets that have no links in them.
  private var mounts: [ServiceFiles.Mount] = []

  init(_ files: ServiceFiles) {
    root = files.image ?? ""
    for var mount in files.mounts {
      // A volume begins with what it covers.
      if case .volume = mount.source { continue }
      mount.target = resolve(mount.target) ?? mount.target
      mounts.append(mount)
    }
  }

  /// The path on the machine of what the service finds at `path`; nil if nothing is there.
  func location(of path: String) -> String? { resolve(path).flatMap(locate).flatMap(Paths.real) }

  /// The names in a folder, sorted; nil if it is none.
  func entries(of path: String) throws -> [String]? {
    guard let path = resolve(path) else { return nil }
    let depth = Paths.parts(path).count
    let mounted = mounts.filter { $0.target != path && Paths.isWithin($0.target, path) }.map {
      Paths.parts($0.target)[depth]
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
    guard let mount = mounts.last(where: { Paths.isWithin(path, $0.target) }) else { return root + path }
    guard case .path(let source) = mount.source else { return nil }
    return source + String(decoding: path.utf8.dropFirst(mount.target.utf8.count), as: UTF8.self)
  }

  /// The path without links, which are followed within the service's files; nil if they lead in a circle.
  private func resolve(_ path: String) -> String? {
    var (done, pending, links) = ("/", Array(Paths.parts(path).reversed()), 0)
    while let part = pending.popLast() {
      let next = part.hasPrefix(".") || done == "/" ? Paths.join(done, part) : done + "/" + part
      guard let target = locate(next).flatMap({ try? FileSystem.targetOfLink($0) }) else {
        done = next
        continue
      }
      links += 1
      guard links <= Self.linkLimit else { return nil }
      if Paths.isAbsolute(target) { done = "/" }
      pending += Paths.parts(target).reversed()
    }
    return done
  }
}
