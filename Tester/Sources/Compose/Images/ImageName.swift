/// The name of an image, as Docker completes it: `redis` is `docker.io/library/redis:latest`.
struct ImageName {
  private static let hub = "docker.io/"
  private static let official = "docker.io/library/"
  static let usualTag = "latest"

  /// With its registry.
  let repository: String
  let tag: String
  /// If there is one, the tag does not count.
  let digest: String?
  /// Whether the name was written with a registry, such as `ghcr.io/`.
  private let hasRegistry: Bool

  /// Nil if the text is no name.
  init?(_ text: String) {
    let halves = text.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    digest = halves.dropFirst().first
    var parts = halves[0].split(separator: "/", omittingEmptySubsequences: false)
    let last = parts.removeLast().split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    parts.append(last[0])
    tag = last.count > 1 ? String(last[1]) : Self.usualTag
    hasRegistry =
      parts.count > 1
      && (parts[0] == "localhost" || parts[0].contains { ".:".contains($0) || $0.isUppercase })
    var registry = hasRegistry ? parts.removeFirst() + "/" : Self.hub
    guard Self.isWord(registry.dropLast(), with: ".-:"), Self.isWord(tag[...], with: "._-"), tag.count <= 128,
      parts.allSatisfy({ Self.isWord($0, with: "._-") && $0 == $0.lowercased() }),
      digest.map(Self.isDigest) ?? true, text.count < 500
    else { return nil }
    if registry == "index." + Self.hub { registry = Self.hub }
    repository =
      (registry == Self.hub && parts.count == 1 ? Self.official : registry) + parts.joined(separator: "/")
  }

  private static func isWord(_ text: Substring, with signs: String) -> Bool {
    guard let first = text.first, first != ".", first != "-" else { return false }
    return text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || signs.contains($0)) }
  }

  /// Whether a text is `sha256:` and 64 digits.
  static func isDigest(_ text: String) -> Bool {
    text.hasPrefix("sha256:") && text.count == 71 && text.dropFirst(7).allSatisfy("0123456789abcdef".contains)
  }

  /// The complete name without what Docker's lists leave out: `redis:latest`. Equal names have the same.
  var text: String { shortRepository + (digest.map { "@\($0)" } ?? ":\(tag)") }

  /// With its registry, which Podman and Buildah do not assume.
  var qualifiedText: String { repository + (digest.map { "@\($0)" } ?? ":\(tag)") }

  /// The name that Podman and Buildah give an image that is built under this name; nil if they keep the name.
  var local: ImageName? { hasRegistry ? nil : ImageName("localhost/" + text) }

  /// Whether its registry is on this machine. Docker does not require TLS from such a registry.
  var isOnLoopback: Bool {
    let host = repository.prefix { $0 != "/" && $0 != ":" }
    return host == "localhost" || host.hasPrefix("127.") && host.allSatisfy { $0.isNumber || $0 == "." }
  }

  private var shortRepository: String {
    let candidates = [Self.official, Self.hub].filter(repository.hasPrefix).map {
      String(repository.dropFirst($0.count))
    }
    return candidates.first { ImageName($0)?.repository == repository } ?? repository
  }

  /// The endings of archives and layouts, a longer one before its own end.
  private static let endings = [
    ".oci.tar", ".tar", ".tar.gz", ".tgz", ".tar.zst", ".tar.xz", ".tar.bz2", ".oci",
  ]

  static func isOfArchive(_ path: String) -> Bool { endings.contains(where: path.lowercased().hasSuffix) }

  /// The name of a file without its folder and the ending of an archive, in small letters.
  static func stem(of path: String) -> String {
    let name = (path.split(separator: "/").last ?? "").lowercased()
    return String(name.dropLast(endings.first(where: name.hasSuffix)?.count ?? 0))
  }

  /// Whether a file is called after the repository or its last part, with or without the tag: `redis-7.tar`, `redis.tar`.
  func isName(ofFile path: String, withTag: Bool) -> Bool {
    func plain(_ text: String) -> String { String(text.lowercased().map { "/:_".contains($0) ? "-" : $0 }) }
    return [shortRepository, String(repository.split(separator: "/").last ?? "")].contains {
      plain($0 + (withTag ? ":\(tag)" : "")) == plain(Self.stem(of: path))
    }
  }
}
