import EddyWire
import Foundation
import TesterSupport
import Testing

@testable import EddyImages

@Suite(.threaded) struct LayerTests {
  private func files(_ layers: [Tar]...) throws -> [String] {
    let scene = try Scene()
    return try listing(scene.unpack(layers))
  }

  @Test(arguments: [false, true]) func whiteoutsOnlyConcernTheLayersBelow(comeLast: Bool) throws {
    let lower: [Tar] = [.file("a/old"), .file("a/sub/old"), .file("b/old"), .file("c"), .file("kept")]
    let whiteouts: [Tar] = [.file("a/.wh..wh..opq"), .file(".wh.b"), .file(".wh.c"), .file("no/.wh.such")]
    let new: [Tar] = [.file("a/sub/new"), .file("b/new")]
    try expectEqual(
      files(lower, comeLast ? new + whiteouts : whiteouts + new),
      [
        "a/", "a/sub/", "a/sub/new=", "b/", "b/new=", "kept=",
      ])
  }

  @Test func anOpaqueFolderInThePlaceOfALinkLeavesItsTarget() throws {
    let lower: [Tar] = [.file("usr/lib/c"), .symbolic("lib", to: "usr/lib")]
    try expectEqual(
      files(lower, [.folder("lib"), .file("lib/.wh..wh..opq")]),
      [
        "lib/", "usr/", "usr/lib/", "usr/lib/c=",
      ])
    try expectEqual(files(lower, [.file("lib/.wh.c")]), ["lib->usr/lib", "usr/", "usr/lib/"])
  }

  @Test func aFileReplacesAnyOtherKind() throws {
    let lower: [Tar] = [
      .file("a/inner"), .file("b", "file"), .symbolic("c", to: "d"), .file("d", "d"), .file("e"),
    ]
    let upper: [Tar] = [
      .file("a", "now"), .folder("b"), .file("c", "c"), Tar(path: "e", type: "3"), Tar(path: "f", type: "6"),
    ]
    try expectEqual(files(lower, upper), ["a=now", "b/", "c=c", "d=d", "f|"])
  }

  @Test func aHardLinkReachesALowerLayerAndKeepsItsContent() throws {
    let scene = try Scene()
    let root = try scene.unpack([
      [.file("a", "old"), .hard("b", to: "./a"), .file("x", "moved")],
      [.hard("c", to: "/b"), .file("a", "new"), .hard("y", to: "x"), .file(".wh.x")],
    ])
    try expectEqual(listing(root), ["a=new", "b=old", "c=old", "y=moved"])
    expectEqual(status("\(root)/b").st_ino, status("\(root)/c").st_ino)
    expectEqual(["a", "b", "y"].map { status("\(root)/\($0)").st_nlink }, [1, 2, 1])
  }

  @Test func symbolicLinksLeadIntoTheRoot() throws {
    let scene = try Scene()
    try scene.write("outside/kept", [])
    let outside = "\(scene.folder)/outside"
    let root = try scene.unpack([
      [.extended("linkpath=\(outside)"), .symbolic("d/out", to: "x"), .symbolic("d/up", to: "../../../..")],
      [.file("d/out/new", "1"), .file("d/out/.wh.kept"), .file("d/up/top", "2"), .file("/absolute", "3")],
    ])
    try expectEqual(listing(outside), ["kept="])
    try expectEqual(listing(root + outside), ["new=1"])
    #expect(Set(try listing(root)).isSuperset(of: ["top=2", "absolute=3"]))
  }

  @Test(arguments: [
    ([Tar.file("a/../../x")], "a/../../x: the path escapes the root directory"),
    ([.hard("x", to: "../secret")], "x: the hard link to ../secret escapes the root directory"),
    (
      [.symbolic("e", to: "/etc"), .hard("x", to: "e/passwd")],
      "x: the hard link target e/passwd is not a file"
    ),
    ([.folder("d"), .hard("d/x", to: "d")], "d/x: the hard link target d is not a file"),
    ([.file("d/.wh...")], "d/.wh...: the whiteout entry points outside its directory"),
    ([.symbolic("a", to: "a"), .file("a/x")], "a/x: the path contains a symbolic link loop"),
    ([.file("a"), .file("a/x")], "a/x: the path component a is not a directory"),
    ([.symbolic(".", to: "/")], ".: the root is not a directory"),
    ([Tar(path: "holes", type: "S")], "holes: sparse files are not supported"),
    (
      [.extended("GNU.sparse.name=holes", "path=other"), .file("made-up")],
      "holes: sparse files are not supported"
    ),
    ([.extended("size=-1"), .file("x")], "corrupt"), ([.extended("path=a\0b"), .file("x")], "corrupt"),
    ([.extended("uid=4294967296"), .file("x")], "x: the owner 4294967296:"),
    ([.extended("size=9223372036854775807"), .file("x")], "x: the archive is truncated"),
    ([.extended("path=" + String(repeating: "d/", count: 300)), .folder("x")], "more than 256 directories"),
    ([.extended("path=" + String(repeating: "n", count: 300)), .file("x")], "File name too long"),
  ])
  func aBadEntryIsRefusedWithItsName(layer: [Tar], words: String) throws {
    try expectContains(Scene().refusal(TestImage.saved(TestImage(layers: [layer])).archive), words)
  }

  private static let owned: [[Tar]] = [
    [
      .folder("./", mode: 0o700), .folder("tmp", mode: 0o1777), .folder("shut", mode: 0o555, owner: 7),
      .file("su", mode: 0o6755, owner: 3_000_000), .file("shadow", mode: 0),
      Tar(path: "link", type: "2", target: "su", owner: 9, time: -5),
    ],
    [.extended("mtime=12.25", "uid=8"), .file("shut/late")],
  ]

  @Test(.enabled(if: getuid() == 0, "needs root")) func rootKeepsOwnersModesAndTimes() throws {
    let scene = try Scene()
    let root = try scene.unpack(Self.owned)
    let files = ["", "tmp", "shut", "su", "shadow", "link", "shut/late"].map { status("\(root)/\($0)") }
    expectEqual(files.map { $0.st_mode & 0o7777 }, [0o755, 0o1777, 0o555, 0o6755, 0, 0o777, 0o644])
    expectEqual(files.map(\.st_uid), [0, 0, 7, 3_000_000, 0, 9, 8])
    expectEqual(files[3].st_gid, 3_000_000)
    expectEqual([2, 5, 6].map { files[$0].st_mtim.tv_sec }, [1_700_000_000, -5, 12])
    expectEqual(files[6].st_mtim.tv_nsec, 250_000_000)
    expectEqual(status("\(root)/..").st_mode & 0o777, 0o700)
  }

  @Test func anotherUserCanReadAndRemoveAllFiles() throws {
    let scene = try Scene()
    scene.store.setsOwners = false
    let root = try scene.unpack(Self.owned)
    let files = ["shut", "shadow", "su"].map { status("\(root)/\($0)") }
    expectEqual(files.map { $0.st_mode & 0o7777 }, [0o755, 0o400, 0o6755])
    expectEach(files) { $0.st_uid == getuid() }
  }

  @Test(arguments: ["gnu", "pax", "ustar"]) func theFormatsOfTarGiveTheFolder(format: String) throws {
    let scene = try Scene()
    let deep = String(repeating: "a-long-name/", count: format == "ustar" ? 12 : 30)
    let target = format == "ustar" ? "short" : deep
    try scene.run(
      """
      mkdir -p root/\(deep); cd root; echo text > \(deep)é; ln -s \(target) link; echo x > .wh.plain; ln .wh.plain hard
      mkfifo fifo; touch "$(printf 'latin\\351')"; tar --format=\(format) -cf ../root.tar .; cd ..
      """)
    let packed = try scene.store.add("\(scene.folder)/root.tar", as: "packed").entries[0]
    expectEqual(status("\(packed.root)/hard").st_nlink, 2)
    try scene.run("diff -r --no-dereference -x fifo root \(packed.root); test -p \(packed.root)/fifo")
    try expectEqual(scene.store.add("\(scene.folder)/root", as: "copied").entries[0].digest, packed.digest)
  }

  /// Paths by their text, with the number of their file; 0 for a folder.
  private struct Model {
    var files: [String: Int] = [:]

    mutating func empty(_ path: String) { files = files.filter { !$0.key.hasPrefix(path + "/") } }

    mutating func put(_ path: String, _ file: Int?) {
      if file != 0 || files[path] != 0 { empty(path) }
      files[path] = file
    }
  }

  @Test(arguments: 1...12) func randomLayersGiveWhatANaiveModelGives(seed: Int) throws {
    var random = SeededGenerator(seed: UInt64(seed))
    func path() -> String {
      (0..<Int.random(in: 1...3, using: &random)).map { _ in ["a", "b", "c"].randomElement(using: &random)! }
        .joined(separator: "/")
    }
    var (model, count) = (Model(), 0)
    let layers = (0..<4).map { _ -> [Tar] in
      var (entries, whiteouts) = ([Tar](), [Tar]())
      for isOpaque in [false, false, true] {
        let path = path()
        if isOpaque { model.empty(path) } else { model.put(path, nil) }
        whiteouts.append(.file(isOpaque ? "\(path)/.wh..wh..opq" : "\(path.dropLast()).wh.\(path.suffix(1))"))
      }
      for _ in 0..<10 {
        let (path, target, kind) = (path(), path(), Int.random(in: 0..<3, using: &random))
        for parent in stride(from: 1, to: path.count, by: 2).map({ String(path.prefix($0)) }) {
          if model.files[parent] ?? 0 != 0 { entries.append(.folder(parent)) }
          model.put(parent, 0)
        }
        count += 1
        let linked = model.files[target] ?? 0
        model.put(path, linked != 0 ? linked : kind == 0 ? 0 : count)
        entries.append(
          linked != 0 ? .hard(path, to: target) : kind == 0 ? .folder(path) : .file(path, "\(count)"))
      }
      for whiteout in whiteouts {
        entries.insert(whiteout, at: .random(in: 0...entries.count, using: &random))
      }
      return entries
    }
    let scene = try Scene()
    let root = try scene.unpack(layers)
    try expectEqual(
      listing(root).sorted(), model.files.map { $0.key + ($0.value == 0 ? "/" : "=\($0.value)") }.sorted())
    for (path, file) in model.files where file != 0 {
      expectEqual(Int(status("\(root)/\(path)").st_nlink), model.files.values.count { $0 == file })
    }
  }
}
