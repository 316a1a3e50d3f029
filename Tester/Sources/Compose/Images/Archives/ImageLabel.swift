import EddyText
import EddyWire

/// What an image of an archive is known by.
struct ImageLabel {
  /// The platform of programs in virtual time.
  static let supportedPlatform = "linux/amd64"

  var digest: String
  /// Nil for the supported one.
  var platform: String?
  /// As ``ImageName/text``.
  var names: [String] = []
  /// The digests of its manifests and of the lists that have them. Registries name an image so.
  var manifests: [String] = []

  /// The platform that a configuration or a descriptor's `platform` names; nil for the supported one, and for none.
  static func platform(_ value: JSONValue?) -> String? {
    func part(_ key: String) -> String? { value?[key]?.text.flatMap { $0.isEmpty ? nil : $0 } }
    let platform = "\(part("os") ?? "linux")/\(part("architecture") ?? "amd64")"
    return platform == supportedPlatform ? nil : platform + (part("variant").map { "/\($0)" } ?? "")
  }

  func isCalled(_ name: ImageName) -> Bool {
    (names + [digest]).contains { $0 == name.text || $0 == name.local?.text }
      || name.digest.map((manifests + [digest]).contains) == true
  }

  var json: JSONValue {
    [
      "digest": .string(digest), "platform": platform.map { .string($0) } ?? .null,
      "names": JSONValue(strings: names), "manifests": JSONValue(strings: manifests),
    ]
  }
}

extension ImageLabel {
  init(_ json: JSONValue) {
    self.init(
      digest: json["digest"]?.text ?? "", platform: json["platform"]?.text,
      names: json["names"]?.strings ?? [],
      manifests: json["manifests"]?.strings ?? [])
  }
}

extension [ImageLabel] {
  /// Those for the supported platform. Throws if there is none.
  func supported() throws -> [ImageLabel] {
    let supported = filter { $0.platform == nil }
    guard supported.isEmpty else { return supported }
    if isEmpty { throw Problem("the archive contains no images") }
    throw Problem(
      """
      the image is for \(Set(compactMap(\.platform)).sorted().joined(separator: ", ")), but Eddy supports \
      only \(ImageLabel.supportedPlatform). Pull or build it with --platform \(ImageLabel.supportedPlatform)
      """)
  }

  /// The image that is called so, or else the only one.
  func choose(_ name: ImageName?) throws -> ImageLabel {
    // The exact name comes before its form with localhost/.
    let exact = filter { label in name.map { label.names.contains($0.text) } ?? false }
    let called = exact.isEmpty ? filter { name.map($0.isCalled) ?? false } : exact
    let candidates = try (called.isEmpty ? self : called).supported()
    if candidates.count == 1 || !called.isEmpty { return candidates[0] }
    let names = candidates.flatMap { $0.names.isEmpty ? [$0.digest] : $0.names }
    throw Problem("the archive contains several images. Specify one of: \(names.joined(separator: ", "))")
  }
}
