import EddyEventLoop
import EddyProcess
import Glibc
import TesterSupport
import Testing

@Suite(.threaded) struct FileSystemTests {
  private func contents(_ path: String) throws -> String {
    let pipe = try TestPipe()
    pipe.readEnd = try FileSystem.open(path, for: .read)
    return try pipe.readAll()
  }

  private func write(_ text: String, to path: String, _ mode: FileSystem.Mode) throws {
    let pipe = try TestPipe()
    pipe.writeEnd = try FileSystem.open(path, for: mode)
    try pipe.write(text)
  }

  @Test func aFileIsReplacedOrAppendedTo() throws {
    let path = temporaryPath("modes")
    defer { try? FileSystem.remove(path) }
    try write("first", to: path, .append)
    try write("second", to: path, .replace)
    try write(" third", to: path, .append)
    try expectEqual(contents(path), "second third")
  }

  @Test func aFileIsReadFromAPlaceBeforeItsEnd() throws {
    let path = temporaryPath("end")
    defer { try? FileSystem.remove(path) }
    try write("0123456789", to: path, .replace)
    for (count, place) in [(3, 7), (10, 0), (50, 0), (0, 10)] {
      let pipe = try TestPipe()
      pipe.readEnd = try FileSystem.open(path, for: .read)
      try expectEqual(pipe.readEnd?.seek(backFromEnd: count), place)
      try expectEqual(pipe.readAll(), String("0123456789".dropFirst(place)))
    }
  }

  @Test func directoriesAreMadeWithThoseAboveThem() throws {
    let top = temporaryPath("directories")
    defer { for path in ["/a/b", "/a", ""] { rmdir(top + path) } }
    try FileSystem.makeDirectories(top + "/a/b/")
    try FileSystem.makeDirectories(top + "/a/b/")
    let file = top + "/a/b/file"
    try write("x", to: file, .replace)
    try expectEqual(contents(file), "x")
    try FileSystem.remove(file)
  }

  @Test func aDirectoryListsItsFilesAndATextReplacesOneOfThem() throws {
    let top = temporaryPath("listing")
    defer { try? FileSystem.removeTree(top) }
    try FileSystem.makeDirectories(top + "/c")
    try expectEqual(FileSystem.entries(of: top), ["c"])
    try FileSystem.replace(top + "/b", with: "first")
    try FileSystem.replace(top + "/b", with: "second")
    try FileSystem.link(top + "/a", to: "nowhere")
    try expectEqual(FileSystem.entries(of: top), ["a", "b", "c"])
    try expectEqual(contents(top + "/b"), "second")
    #expect(throws: Errno.noSuchFile) { try FileSystem.entries(of: top + "/none") }
    // What cannot be written leaves nothing behind.
    #expect(throws: Errno.self) { try FileSystem.replace(top + "/c", with: "x") }
    try expectEqual(FileSystem.entries(of: top), ["a", "b", "c"])
  }

  @Test func aLinkIsReplacedInOneStep() throws {
    let path = temporaryPath("link")
    defer { try? FileSystem.remove(path) }
    try FileSystem.link(path, to: "first")
    try FileSystem.link(path, to: "second")
    try expectEqual(FileSystem.targetOfLink(path), "second")
  }

  @Test func aForkDoesNotRemoveTheDirectoryOfItsParent() throws {
    let (directory, lock) = (temporaryPath("removal"), temporaryPath("removal.lock"))
    try FileSystem.makeDirectories(directory)
    var removal: FileSystem.Removal? = try FileSystem.Removal(of: directory, lock, FileSystem.lock(lock))
    if try System.fork(isQuiet: false) == nil {
      removal = nil
      _exit(0)
    }
    expectEqual([access(directory, F_OK), access(lock, F_OK)], [0, 0])
    _ = removal.take()
    expectEqual([access(directory, F_OK), access(lock, F_OK)], [-1, -1])
  }

  @Test func aMissingFileIsAnError() throws {
    #expect(throws: Errno.noSuchFile) { try FileSystem.remove("/nowhere/at/all") }
    #expect(throws: Errno.noSuchFile) { try FileSystem.realPath("/nowhere/at/all") }
    #expect(throws: Errno.noSuchFile) { _ = try contents("/nowhere/at/all") }
  }

  @Test func aProgramIsExecutableAndADeviceIsNot() throws {
    try FileSystem.checkExecutable("/bin/sh")
    #expect(throws: Errno.permissionDenied) { try FileSystem.checkExecutable("/dev/null") }
  }

  @Test func theWorkingDirectoryIsARealPath() throws {
    let path = try FileSystem.workingDirectory()
    expectPrefix(path, "/")
    try expectEqual(FileSystem.realPath("."), path)
  }
}
