import EddyProcess
import EddyServices

extension Composition {
  /// Sets `ownBindMounts` of each service. The test command on the host does not count as a writer.
  mutating func assignBindMounts() {
    let writers: [Int] = services.indices.filter { $0 != hostCommand?.service }
    let written: [(node: Int, mount: ServiceFiles.Mount, source: String)] = writers.flatMap { node in
      services[node].files.mounts.compactMap { mount in
        if case .path(let source) = mount.source, !mount.isReadOnly { (node, mount, source) } else { nil }
      }
    }
    for (node, mount, source) in written where Paths.isFolder(source) {
      // A disk keeps each mount at the path that it has in the container, so no volume may be inside or around it.
      let hasNestedVolume: Bool = services[node].files.mounts.contains {
        if case .volume = $0.source { Self.overlaps($0.target, mount.target) } else { false }
      }
      // The service's mounts of subdirectories are parts of this one.
      let isShared: Bool = written.contains {
        Self.overlaps($0.source, source) && ($0.node != node || $0.source.path(below: source) == nil)
      }
      guard !hasNestedVolume, !isShared,
        !services[node].ownBindMounts.contains(where: {
          $0.source == mount.source || Self.overlaps($0.target, mount.target)
        })
      else { continue }
      services[node].ownBindMounts.append(mount)
    }
  }

  private static func overlaps(_ first: String, _ second: String) -> Bool {
    first == "/" || second == "/" || first.path(below: second) != nil || second.path(below: first) != nil
  }
}
