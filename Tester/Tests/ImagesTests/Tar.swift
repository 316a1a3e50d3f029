import EddyDigest
import EddyWire

/// An entry of a tar archive that a test writes.
struct Tar {
  var path: String
  var type: Unicode.Scalar
  var content: [UInt8] = []
  var target = ""
  var mode = 0o644
  var owner = 0
  var time = 1_700_000_000

  static func file(_ path: String, _ text: String = "", mode: Int = 0o644, owner: Int = 0) -> Tar {
    Tar(path: path, type: "0", content: Array(text.utf8), mode: mode, owner: owner)
  }

  static func folder(_ path: String, mode: Int = 0o755, owner: Int = 0) -> Tar {
    Tar(path: path, type: "5", mode: mode, owner: owner)
  }

  static func symbolic(_ path: String, to target: String) -> Tar {
    Tar(path: path, type: "2", target: target)
  }
  static func hard(_ path: String, to target: String) -> Tar { Tar(path: path, type: "1", target: target) }
  static func data(_ path: String, _ bytes: [UInt8]) -> Tar { Tar(path: path, type: "0", content: bytes) }
  static func json(_ path: String, _ value: JSONValue) -> Tar { file(path, value.description) }

  /// An extended header for the next entry.
  static func extended(_ records: String...) -> Tar {
    let lines = records.map { record in
      let length = record.utf8.count + 2
      return "\(length + "\(length + "\(length)".count)".count) \(record)\n"
    }
    return Tar(path: "extended", type: "x", content: Array(lines.joined().utf8))
  }

  var bytes: [UInt8] {
    var block = [UInt8](repeating: 0, count: 512)
    func put(_ bytes: some Collection<UInt8>, at start: Int) {
      block.replaceSubrange(start..<start + bytes.count, with: bytes)
    }
    for (value, start, length) in [
      (mode, 100, 8), (owner, 108, 8), (owner, 116, 8), (content.count, 124, 12), (time, 136, 12),
    ] {
      if value >= 0, value < 1 << (3 * (length - 1)) {
        put(String(value, radix: 8).utf8, at: start)
      } else {
        put((0..<length).reversed().map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }, at: start)
        block[start] |= 0x80
      }
    }
    put(path.utf8, at: 0)
    put(("        " + String(type) + target).utf8, at: 148)
    put("ustar\000".utf8, at: 257)
    put((String(block.reduce(0) { $0 + Int($1) }, radix: 8) + "\0").utf8, at: 148)
    return block + content + [UInt8](repeating: 0, count: -content.count & 511)
  }
}

extension [Tar] {
  var archive: [UInt8] { flatMap(\.bytes) + [UInt8](repeating: 0, count: 1024) }
}

func digest(_ bytes: [UInt8]) -> String { "sha256:" + SHA256(bytes).hexadecimal }

/// An image that a test packs.
struct TestImage {
  var layers: [[Tar]]
  var tags = ["app:latest"]
  var settings: JSONValue = [:]
  var architecture = "amd64"

  var configuration: [UInt8] {
    let json: JSONValue = [
      "os": "linux", "architecture": .string(architecture), "config": settings,
      "rootfs": ["diff_ids": .array(layers.map { .string(digest($0.archive)) })],
    ]
    return Array(json.description.utf8)
  }

  /// The files of `docker save` in its old form.
  static func saved(_ images: TestImage...) -> [Tar] {
    var files: [Tar] = []
    let manifests = images.map { image -> JSONValue in
      let configuration = Tar.data("\(digest(image.configuration).suffix(64)).json", image.configuration)
      let layers = image.layers.map { Tar.data("\(digest($0.archive).suffix(64))/layer.tar", $0.archive) }
      files += [configuration] + layers
      return [
        "Config": .string(configuration.path), "RepoTags": .array(image.tags.map { .string($0) }),
        "Layers": .array(layers.map { .string($0.path) }),
      ]
    }
    return files + [.json("manifest.json", .array(manifests))]
  }
}

/// An OCI layout that a test writes. Its functions return descriptors.
struct Layout {
  var files = [Tar.json("oci-layout", ["imageLayoutVersion": "1.0.0"])]

  mutating func add(_ bytes: [UInt8], _ members: JSONObject = [:]) -> JSONValue {
    files.append(.data("blobs/sha256/\(digest(bytes).suffix(64))", bytes))
    var descriptor = members
    descriptor["digest"] = .string(digest(bytes))
    return .object(descriptor)
  }

  mutating func add(_ image: TestImage, _ members: JSONObject = [:], packed: [[UInt8]]? = nil) -> JSONValue {
    let layers = (packed ?? image.layers.map(\.archive)).map { add($0) }
    let manifest: JSONValue = ["config": add(image.configuration), "layers": .array(layers)]
    return add(Array(manifest.description.utf8), members)
  }

  mutating func add(list: [JSONValue], _ members: JSONObject = [:]) -> JSONValue {
    add(Array((["manifests": .array(list)] as JSONValue).description.utf8), members)
  }

  func with(index: JSONValue...) -> [Tar] { files + [.json("index.json", ["manifests": .array(index)])] }

  static func named(_ name: String) -> JSONObject {
    ["annotations": ["org.opencontainers.image.ref.name": .string(name)]]
  }

  static func platform(_ system: String, _ architecture: String) -> JSONObject {
    ["platform": ["os": .string(system), "architecture": .string(architecture)]]
  }
}
