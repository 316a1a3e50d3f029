import EddyStore
import Foundation
import TesterSupport
import Testing

/// Runs are found after an archive has damaged the links to them.
@Suite(.threaded) final class RunNameTests {
  private let store: String = TestPath.temporary().path

  deinit { try? FileManager.default.removeItem(atPath: store) }

  @discardableResult private func make(_ name: String, options: String = "{}") throws -> String {
    let path: String = "\(store)/\(name)"
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    try options.write(toFile: "\(path)/options.json", atomically: true, encoding: .utf8)
    return path
  }

  @Test(arguments: ["deleted", "dangling", "file", "copy"])
  func `without links the newest name is the latest run`(damage: String) throws {
    let newest: String = try make("a/20260103T000000.000+0000")
    let ofWorkload: String = try make("b/20260102T000000.000+0000")
    try make("b/20260101T000000.000+0000")
    try make("b/20260104T000000.000+0000", options: #"{"checked": "history.edn"}"#)
    for link in ["latest", "b/latest"] {
      let path: String = "\(store)/\(link)"
      if damage == "dangling" {
        try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: "gone")
      }
      if damage == "file" { try "gone".write(toFile: path, atomically: true, encoding: .utf8) }
      if damage == "copy" { try make(link) }
    }
    for name in ["latest", store, "\(store)/latest"] {
      try expectEqual(RunName.directory(of: name, in: store), newest)
    }
    for name in ["b", "b/latest", "\(store)/b/"] {
      try expectEqual(RunName.directory(of: name, in: store), ofWorkload)
    }

    let next = try RunDirectory(store: store, workload: "b", time: Duration.seconds(2_000_000_000))
    try next.write("[]", to: "options.json")
    let latest: String = try RunName.directory(of: "latest", in: store)
    try expectEqual(String(contentsOfFile: "\(latest)/options.json", encoding: .utf8), "[]")
  }

  @Test func `a copy of latest is a run if it came alone`() throws {
    let copy: String = try make("latest")
    try expectEqual(RunName.directory(of: "latest", in: store), copy)
  }
}
