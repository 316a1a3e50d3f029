/// Paths as text, and what is at them on this machine.
package enum Paths {
  /// The number of symbolic links that Linux follows in one path.
  private static let linkLimit = 40

  /// `path` as it is reached from `folder`, without `.`, and with `..` only at the beginning of a relative one.
  package static func join(_ folder: String, _ path: String) -> String {
    let whole = path.isAbsolute ? path : folder + "/" + path
    var kept: [String] = []
    for part in whole.pathNames {
      if part != ".." {
        kept.append(part)
      } else if let last = kept.last, last != ".." {
        kept.removeLast()
      } else if !whole.isAbsolute {
        kept.append(part)
      }
    }
    let joined = kept.joined(separator: "/")
    return whole.isAbsolute ? "/" + joined : joined.isEmpty ? "." : joined
  }

  /// The folder that a file is in. It has no `..` behind a link, so ``join(_:_:)`` may shorten it.
  package static func folder(of file: String) -> String {
    let folder = join(file, "..")
    let written = (file.isAbsolute ? "/" : "./") + file.pathNames.dropLast().joined(separator: "/")
    guard let real = real(written), real != self.real(folder) else { return folder }
    return real
  }

  /// The absolute path without links; nil if there is no such file.
  package static func real(_ path: String) -> String? { try? FileSystem.realPath(path) }

  package static func isFolder(_ path: String) -> Bool { real(path + "/.") != nil }

  /// A path as its names, which may be strings or bytes.
  package struct Components<Name: Equatable> {
    package var isAbsolute: Bool
    /// Without `.`.
    package var names: [Name]

    package init(_ names: [Name], isAbsolute: Bool) { (self.names, self.isAbsolute) = (names, isAbsolute) }
  }

  /// Resolves the symbolic links and the `..` of a path inside a root, as Linux does after `chroot`.
  ///
  /// - Parameters:
  ///   - parent: The name `..`.
  ///   - readLink: Is called for each step with the path so far, which has no links before its last name. Returns the
  ///     target if that name is a link.
  /// - Returns: A path without links. A relative path may begin with `..`. Nil if the links form a loop.
  package static func resolve<Name>(
    _ path: Components<Name>, parent: Name, followsLast: Bool = true,
    readLink: (Components<Name>) throws -> Components<Name>?
  ) rethrows -> Components<Name>? {
    var done = Components<Name>([], isAbsolute: path.isAbsolute)
    var (pending, links) = (Array(path.names.reversed()), 0)
    while let name = pending.popLast() {
      if name == parent {
        if done.names.last ?? parent != parent {
          done.names.removeLast()
        } else if !done.isAbsolute {
          done.names.append(parent)
        }
        continue
      }
      done.names.append(name)
      guard followsLast || !pending.isEmpty, let target = try readLink(done) else { continue }
      links += 1
      guard links <= linkLimit else { return nil }
      if target.isAbsolute { done = Components([], isAbsolute: true) } else { done.names.removeLast() }
      pending += target.names.reversed()
    }
    return done
  }
}

extension Paths.Components<String> {
  package init(_ path: String) { self.init(path.pathNames, isAbsolute: path.isAbsolute) }
}

// By bytes: a slash and a combining mark after it are one character.
extension String {
  package var isAbsolute: Bool { utf8.first == UInt8(ascii: "/") }

  /// The names of a path, without `.`.
  package var pathNames: [String] {
    utf8.split(separator: UInt8(ascii: "/")).map { String(Substring($0)) }.filter { $0 != "." }
  }

  /// An absolute path without its last name; empty for the root.
  package var parentPath: String { pathNames.dropLast().map { "/" + $0 }.joined() }

  /// The rest of a path after a folder: empty for the folder itself, nil if the path is not in it.
  package func path(below folder: String) -> String? {
    guard utf8.starts(with: folder.utf8) else { return nil }
    let rest = String(decoding: utf8.dropFirst(folder.utf8.count), as: UTF8.self)
    return rest.isEmpty || rest.isAbsolute ? rest : nil
  }
}
