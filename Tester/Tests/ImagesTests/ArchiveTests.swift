import EddyServices
import EddyWire
import Foundation
import TesterSupport
import Testing

@testable import EddyImages

@Suite(.threaded) struct ArchiveTests {
  private let app = TestImage(layers: [[.file("a", "the first")], [.file("b", "the second")]])
  private let arm = TestImage(layers: [[.file("arm")]], tags: ["arm:1"], architecture: "arm64")
  private let files = ["a=the first", "b=the second"]

  @Test func anImageKeepsItsConfiguration() throws {
    let (scene, check) = (
      try Scene(), ["Test": ["CMD-SHELL", "ping"], "Interval": 2_000_000_000, "Retries": 0] as JSONValue
    )
    var image = app
    image.settings = [
      "Entrypoint": ["start"], "Cmd": ["-v", "1"], "Env": ["A=1"], "WorkingDir": "/data", "User": "app:app",
      "Volumes": ["/z/": [:], "/data": [:]], "Healthcheck": check,
    ]
    try scene.add(TestImage.saved(image).archive)
    let found = try scene.find("docker.io/library/app:latest")
    var expected = Image(root: found.root)
    (expected.digest, expected.entrypoint, expected.command) = (
      digest(image.configuration), ["start"], ["-v", "1"]
    )
    (expected.environment, expected.workingDirectory, expected.user) = (["A=1"], "/data", "app:app")
    (expected.volumes, expected.healthCheck) = (["/data", "/z"], HealthCheck(["/bin/sh", "-c", "ping"]))
    expected.healthCheck?.interval = .seconds(2)
    expectEqual(found, expected)
    try expectEqual(scene.find(digest(image.configuration)), expected)
    let plain = Image(root: "", digest: "", configuration: ["User": "", "Healthcheck": ["Test": ["NONE"]]])
    expectEqual(plain.user, nil)
    expectEqual(plain.healthCheck, nil)
  }

  @Test func eachImageOfAnArchiveGetsItsTagsUnlessOneIsNamed() throws {
    let (scene, other) = (try Scene(), TestImage(layers: [[.file("c")]], tags: ["b:1", "ghcr.io/x/b:2"]))
    let archive = TestImage.saved(app, other, arm).archive
    expectContains(scene.refusal(archive, as: "new"), "Specify one of: app:latest, b:1")
    expectContains(scene.refusal(archive, as: "arm:1"), "linux/arm64")
    try expectEqual(scene.add(archive, as: "b:1"), ["b:1"])
    let added = try scene.store.add(scene.write("all.tar", archive))
    expectEqual(added.entries.map(\.name), ["app:latest", "b:1", "ghcr.io/x/b:2"])
    expectEqual(added.notes, ["ignored image arm:1: its platform linux/arm64 is not supported"])
  }

  @Test func aLayerThatIsThereTwiceIsALink() throws {
    var archive = TestImage.saved(TestImage(layers: [[.file("a")], [.file("a")]]))
    archive[2] = .symbolic("twice/layer.tar", to: "../\(archive[1].path)")
    archive[3] = .json(
      "manifest.json",
      [["Config": .string(archive[0].path), "Layers": [.string(archive[1].path), "twice/layer.tar"]]])
    try expectEqual(Scene().add(archive.archive), ["source:latest"])
  }

  @Test(arguments: ["gzip", "zstd", "xz", "bzip2"]) func layersAndArchivesMayBeCompressed(program: String)
    throws
  {
    guard FileManager.default.isExecutableFile(atPath: "/usr/bin/\(program)") else {
      return try skip("\(program) is not installed")
    }
    let scene = try Scene()
    // More than a pipe holds, in both directions.
    let long = (0..<40_000).map { String($0 &* 2_654_435_761 % 1_000_003) }.joined()
    var layout = Layout()
    let image = TestImage(layers: [[.file("long", long)]])
    let layer = try scene.compressed(image.layers[0].archive, by: program)
    let manifest = layout.add(image, Layout.named("app:1"), packed: [layer])
    let packed = try scene.compressed(layout.with(index: manifest).archive, by: program)
    expectContains(scene.refusal(packed.dropLast(4)), "truncated or corrupt (")
    try expectEqual(scene.add(packed), ["app:1"])
    try expectEqual(listing(scene.find("app:1").root), ["long=\(long)"])
    scene.store = ImageStore(variables: ["EDDY_IMAGES": "\(scene.folder)/store", "PATH": scene.folder])
    expectContains(scene.refusal(packed), "cannot decompress: \(program) is not installed")
  }

  @Test func ofSeveralPlatformsTheSupportedOneIsTaken() throws {
    let scene = try Scene()
    var layout = Layout()
    let foreign = layout.add(arm, Layout.platform("linux", "arm64"))
    let attestation = layout.add(Array("{}".utf8), Layout.platform("unknown", "unknown"))
    var absent = Layout()
    let missing = absent.add(app, Layout.platform("linux", "amd64"))
    let only = layout.add(list: [missing, foreign, attestation])
    expectContains(scene.refusal(layout.with(index: only).archive), "the image is for linux/arm64, but")
    let own = layout.add(app, Layout.platform("linux", "amd64"))
    let list = layout.add(list: [foreign, attestation, own], Layout.named("v2"))
    for file in layout.with(index: list) { try scene.write("layout/\(file.path)", file.content) }
    try expectEqual(scene.store.add("\(scene.folder)/layout").entries.map(\.name), ["layout:v2"])
    let digest: String? = if case .string(let text)? = list["digest"] { text } else { nil }
    let pinned = try require(digest)
    try expectEqual(listing(scene.find("layout:v2@\(pinned)").root), files)
  }

  @Test func theNewFormOfDockerHasBothLists() throws {
    let scene = try Scene()
    var layout = Layout()
    let manifest = layout.add(app, Layout.named("latest"))
    let paths = layout.files.map { JSONValue.string($0.path) }
    let saved = Tar.json(
      "manifest.json", [["Config": paths[3], "RepoTags": ["new:1"], "Layers": [paths[1], paths[2]]]])
    try expectEqual(scene.add((layout.with(index: manifest) + [saved]).archive), ["new:1"])
    try expectEqual(listing(scene.find("new@\(digest(layout.files[4].content))").root), files)
  }

  @Test(arguments: [false, true]) func aChangedByteIsFound(isKnown: Bool) throws {
    let scene = try Scene()
    var layout = Layout()
    let manifest = layout.add(app)
    if isKnown { try scene.add(TestImage.saved(app).archive) }
    for (files, indices) in [(TestImage.saved(app), 0...2), (layout.with(index: manifest), 1...4)] {
      for index in indices {
        var files = files
        files[index].content[files[index].content.count > 1024 ? 513 : 3] ^= 1
        let words = scene.refusal(files.archive)
        expectContains(words, files[index].path)
        expectContains(words, "the file is corrupt")
      }
    }
  }

  @Test func aCutArchiveIsRefusedWhereverItEnds() throws {
    let scene = try Scene()
    for archive in [TestImage.saved(app).archive, app.layers.flatMap { $0 }.archive] {
      for length in stride(from: 512, through: archive.count - 768, by: 256) {
        expectContains(scene.refusal(Array(archive[..<length])), "truncated", "\(length)")
      }
    }
    expectContains(scene.refusal([]), "the archive is empty")
    expectContains(scene.refusal(Array("services:\n".utf8)), "not a tar archive")
    var damaged = app.layers.flatMap { $0 }.archive
    damaged[1030] ^= 1
    expectContains(scene.refusal(damaged), "corrupt at byte 1024")
    damaged.replaceSubrange(1024..<1536, with: [UInt8](repeating: 0, count: 512))
    expectContains(scene.refusal(damaged), "corrupt at byte 1024")
  }

  @Test func aManifestCannotNameAFileOutsideItsFolder() throws {
    let scene = try Scene()
    try scene.write("secret.json", app.configuration)
    try scene.write("saved/manifest.json", Array(#"[{"Config": "../secret.json"}]"#.utf8))
    expectContains(problem { try scene.store.add("\(scene.folder)/saved") }, "the path escapes the archive")
  }

  /// Runs keep the digest, so it must never change.
  @Test func theDigestOfARootCoversWhatProgramsSee() throws {
    let scene = try Scene()
    let roots: [[Tar]] = [
      [.file("bin/a", "1"), .file("manifest.json", "1")],
      [.file("manifest.json", "1"), .file("./bin/a", "1")],
      [.file("bin/a", "2"), .file("manifest.json", "1")],
      [.file("bin/a", "1"), .hard("manifest.json", to: "bin/a")],
      [.file("bin/a", "1", owner: 1), .file("manifest.json", "1")],
    ]
    let digests = try roots.map { root in
      try scene.add(root.archive, as: "root")
      return try scene.find("root").digest
    }
    expectEqual(digests[0], "sha256:fc3173df7b9e70c90a2a7c3fec7a06227df1d353c62dfbe42b02b3176e794a2c")
    expectEqual(digests[1], digests[0])
    expectEqual(Set(digests).count, 4)
  }
}
