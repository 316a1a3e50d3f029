import EddyServices
import EddyWire
import Foundation
import TesterSupport
import Testing

@testable import EddyImages

@Suite(.threaded) struct ImageStoreTests {
  private func archive(_ text: String, _ tags: String...) -> [UInt8] {
    TestImage.saved(TestImage(layers: [[.file("f", text)]], tags: tags)).archive
  }

  @Test(
    arguments: [
      ("redis", "redis:latest"), ("index.docker.io/library/redis:7", "redis:7"),
      ("library/redis", "redis:latest"),
      ("docker.io/bitnami/etcd", "bitnami/etcd:latest"), ("localhost:5000/a/b:V1", "localhost:5000/a/b:V1"),
      ("docker.io/a.b/c", "docker.io/a.b/c:latest"), ("a:1@\(digest([]))", "a@\(digest([]))"),
      ("", nil), ("Redis", nil), ("a:", nil), ("a//b", nil), ("../a", nil), ("a b", nil), ("a@sha256:1", nil),
    ] as [(String, String?)])
  func namesAreCompletedAsInDocker(typed: String, name: String?) { expectEqual(ImageName(typed)?.text, name) }

  @Test func variablesSayWhereTheStoreIs() throws {
    func folder(_ variables: [String: String]) throws -> String {
      try ImageStore(variables: variables).folder
    }
    try expectEqual(folder(["EDDY_IMAGES": "/no/a", "XDG_DATA_HOME": "/no/b"]), "/no/a")
    try expectEqual(
      folder(["EDDY_IMAGES": "", "XDG_DATA_HOME": "/no/b", "HOME": "/no/c"]), "/no/b/eddy/images")
    try expectEqual(folder(["HOME": "/no/c"]), "/no/c/.local/share/eddy/images")
    expectContains(problem { try folder([:]) }, "Set the environment variable EDDY_IMAGES")
  }

  @Test func filesGoWithTheirLastName() throws {
    let scene = try Scene()
    try scene.add(archive("1", "a", "b", "c"))
    let old = try scene.store.list()[0]
    try scene.add(archive("2", "a"))
    try expectEqual(scene.store.remove("docker.io/library/b"), ["b:latest"])
    try expectEqual(listing(old.root), ["f=1"])
    try expectEqual(scene.store.remove(String(old.digest.suffix(64).prefix(12))), ["c:latest"])
    expectEqual(scene.storedNames.count, 2)
    expectEqual(problem { try scene.store.remove("c") }, "image c not found. Available images: a:latest")
  }

  @Test func theFilesOfARunStay() throws {
    let scene = try Scene()
    scene.store.holdsImages = true
    try scene.add(archive("1", "a"))
    let root = try scene.find("a").root
    try scene.add(archive("2", "a"))
    try expectEqual(listing(root), ["f=1"])
    try expectEqual(listing(scene.find("a").root), ["f=2"])
  }

  @Test func aStoreOfTheFirstFormatOpensAndALaterOneIsLeftAlone() throws {
    let (scene, name) = (try Scene(), digest([]))
    try scene.write(
      "store/\(name.suffix(64))/image.json", Array(#"{"files":0,"bytes":0,"config":{"Cmd":["x"]}}"#.utf8))
    let label = #"{"digest":"\#(name)","platform":null,"names":[],"manifests":[]}"#
    try scene.write(
      "store/catalogue.json", Array(#"{"format":1,"names":{"a:1":\#(label)},"archives":{}}"#.utf8))
    try expectEqual(scene.find("a:1").command, ["x"])
    try expectEqual(scene.find("a:1").root, "\(scene.folder)/store/\(name.suffix(64))/root")
    try scene.write("store/catalogue.json", Array(#"{"format":2}"#.utf8))
    expectContains(scene.refusal(archive("1", "a")), "from a newer version")
  }

  @Test func aFolderIsUsedInPlaceUnlessItOnlyHasTheName() throws {
    let scene = try Scene()
    for path in ["rootfs/bin/sh", "redis/redis.conf", "app/bin/run", "app/Dockerfile"] {
      try scene.write(path, [])
    }
    for name in ["rootfs", "./rootfs/", "\(scene.folder)/rootfs"] {
      try expectEqual(scene.find(name), Image(root: "\(scene.folder)/rootfs"))
    }
    for name in ["redis", "app"] { expectContains(problem { try scene.find(name) }, "write ./\(name)") }
    expectContains(problem { try scene.find("./gone") }, "gone: No such file")
    expectContains(problem { try scene.find("gone.tar") }, "gone.tar not found")
    expectEqual(scene.storedNames, [])
  }

  @Test func aFolderWithTheStoreInItIsCopiedWithoutIt() throws {
    let scene = try Scene()
    try scene.write("bin/sh", [])
    try expectEqual(
      listing(scene.store.add(scene.folder, as: "all").entries[0].root), ["bin/", "bin/sh=", "store/"])
  }

  @Test func anArchiveIsReadAgainOnlyWhenItHasChanged() throws {
    let scene = try Scene()
    try scene.write("x.tgz", scene.compressed([Tar.file("f", "1")].archive, by: "gzip"))
    let first = try scene.find("x.tgz")
    let withoutGzip = ImageStore(variables: ["EDDY_IMAGES": "\(scene.folder)/store", "PATH": scene.folder])
    try expectEqual(withoutGzip.find("x", from: scene.folder), first)
    try scene.write("x.tgz", archive("2"))
    try expectEqual(listing(scene.find("./x.tgz").root), ["f=2"])
    try expectEqual(scene.store.list().map(\.name), ["\(scene.folder)/x.tgz"])
    try expectEqual(scene.store.remove("\(scene.folder)/x.tgz").count, 1)
    try expectEqual(scene.store.list(), [])
  }

  @Test func runsThatAskAtTheSameTimeUnpackOnce() async throws {
    let scene = try Scene()
    let folder = scene.folder
    try scene.write("x.tgz", scene.compressed(archive("1"), by: "gzip"))
    try scene.write("gzip", Array("#!/bin/sh\necho >> \(folder)/calls; exec gzip -dc".utf8))
    // A copy, because a fork of this process may still have the written file open.
    try scene.run("mkdir bin; cp gzip bin; chmod +x bin/gzip")
    let store = ImageStore(variables: ["EDDY_IMAGES": "\(folder)/store", "PATH": "\(folder)/bin"])
    let roots = try await withThrowingTaskGroup { group in
      for _ in 0..<4 { group.addTask { try store.find("x.tgz", from: folder).root } }
      return try await group.reduce(into: Set<String>()) { $0.insert($1) }
    }
    try expectEqual(roots.map { try listing($0) }, [["f=1"]])
    expectEqual(status("\(scene.folder)/calls").st_size, 1)
  }

  @Test func `the exact name comes before the name that Podman would give`() throws {
    let scene = try Scene()
    let images = ["localhost/redis:7", "redis:7", "localhost/app:1"].map {
      TestImage(layers: [[.file("f", $0)]], tags: [$0])
    }
    try scene.write("images.tar", TestImage.saved(images[0], images[1], images[2]).archive)
    try expectEqual(listing(scene.find("redis:7").root), ["f=redis:7"])
    try expectEqual(listing(scene.find("app:1").root), ["f=localhost/app:1"])
  }

  @Test func anArchiveBesideTheFileIsFoundByTagOrElseByName() throws {
    let scene = try Scene()
    try scene.write("redis.tar", archive("6", "redis:6"))
    try scene.write("saved.tar", archive("7", "redis:7"))
    try scene.write("owner_app-1.oci", archive("app"))
    try scene.write("notes.tar", Array("text".utf8))
    for (name, text) in [("redis:7", "7"), ("redis:6", "6"), ("redis", "6"), ("owner/app:1", "app")] {
      try expectEqual(listing(scene.find(name).root), ["f=\(text)"])
    }
    try scene.add(archive("stored", "redis:7", "etcd:3"))
    try expectEqual(listing(scene.find("redis:7").root), ["f=stored"])
    let advice = problem { try scene.find("redis:8") }
    for words in [
      "image redis:8 not found",
      "Available images: etcd:3, redis:6, redis:7",
      "notes.tar: not a tar archive",
    ] {
      expectContains(advice, words)
    }
  }
}
