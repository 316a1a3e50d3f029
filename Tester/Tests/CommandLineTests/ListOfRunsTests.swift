import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct ListOfRunsTests {
  /// The list is written beside its name and then renamed. Events of both names alternate, so none are merged.
  @Test(arguments: ["simulate", "test"])
  func aRunWritesTheListOnce(command: String) throws {
    let store = TestPath.temporary()
    try FileManager.default.createDirectory(at: store, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: store) }
    let events = FileHandle(fileDescriptor: inotify_init1(Int32(IN_CLOEXEC)), closeOnDealloc: true)
    expectAtLeast(
      inotify_add_watch(events.fileDescriptor, store.path, UInt32(IN_MOVED_FROM | IN_MOVED_TO)), 0)
    let run = try eddy([
      command, "-w", "echo", "--node-count", "1", "--time-limit", "0.1", "--store", store.path,
    ])
    try #require(run.text.contains("Page: "), "\(run.text)")
    let names = String(decoding: events.availableData, as: UTF8.self).split(separator: "\0")
    expectEqual(names.count { $0 == "index.html" }, 1)
  }
}
