import CEddyProcess
import EddyEventLoop
import EddyProcess
import EddyTiming
import Glibc
import TesterSupport
import Testing

@Suite(.threaded) struct ChildProcessTests {
  init() { System.ignoreBrokenPipes() }

  @Test func waitingForAChildGoesOnAfterASignal() throws {
    let input = try TestPipe()
    let child = try ChildProcess(
      "/bin/cat", standardInput: input.readEnd!, standardOutput: input.writeEnd!,
      standardError: input.writeEnd!)
    let interrupter = Interrupter { child.signal(.terminate) }
    #expect(child.wait() == .signal(.terminate))
    interrupter.join()
  }

  /// Runs a shell script whose output and errors go to the pipe, which only it then holds open.
  private func shell(
    _ script: String, into pipe: TestPipe, workingDirectory: String? = nil
  ) throws -> ChildProcess {
    let null = try FileSystem.open("/dev/null", for: .read)
    let child = try ChildProcess(
      "/bin/sh", ["-c", script], workingDirectory: workingDirectory, standardInput: null,
      standardOutput: pipe.writeEnd!, standardError: pipe.writeEnd!)
    pipe.writeEnd = nil
    return child
  }

  /// Linux before 5.11 cannot mark them all by one call.
  @Test func descriptorsAreMarkedAndClosedOneByOne() async {
    // In this process, the call would close the descriptors of other tests.
    await #expect(processExitsWith: .success) { ChildProcessTests.markAndCloseDescriptors() }
  }

  static func markAndCloseDescriptors() {
    let descriptors = (0..<40).map { _ in fcntl(0, F_DUPFD, 980) }
    defer { for descriptor in descriptors { close(descriptor) } }
    expectEach(descriptors) { $0 >= 980 && fcntl($0, F_GETFD) == 0 }
    expectEqual(eddy_close_one_by_one(981, true), 0)
    expectEqual(fcntl(descriptors[0], F_GETFD), 0)
    expectEach(descriptors.dropFirst()) { fcntl($0, F_GETFD) == FD_CLOEXEC }
    expectEqual(eddy_close_one_by_one(981, false), 0)
    expectEqual(descriptors.map { fcntl($0, F_GETFD) }, [0] + Array(repeating: -1, count: 39))
  }

  @Test func anExitCodeIsReported() throws {
    try expectEqual(shell("exit 7", into: TestPipe()).wait(), .code(7))
  }

  @Test func oneThatDoesNotEndIsAwaitedForALimitedTime() throws {
    let pipe = try TestPipe()
    let child = try shell("sleep 600", into: pipe)
    expectEqual(child.wait(until: System.monotonicNow + .milliseconds(20)), nil)
    expectEqual(child.wait(until: .zero), nil, "a deadline in the past is no mistake")
    child.signalGroup(.kill)
    expectEqual(child.wait(until: System.monotonicNow + .seconds(60)), .signal(.kill))
  }

  @Test func theSignalThatEndedAProcessIsReported() throws {
    try expectEqual(shell("kill -TERM $$", into: TestPipe()).wait(), .signal(.terminate))
  }

  @Test func streamsArgumentsAndDirectoryReachTheProgram() throws {
    let pipe = try TestPipe()
    let input = try TestPipe()
    try input.write("given")
    input.writeEnd = nil
    let child = try ChildProcess(
      "/bin/sh", ["-c", "cat; pwd; echo \"$1\" >&2", "name", "a b"], workingDirectory: "/usr",
      standardInput: input.readEnd!, standardOutput: pipe.writeEnd!, standardError: pipe.writeEnd!)
    pipe.writeEnd = nil
    try expectEqual(pipe.readAll(), "given/usr\na b\n")
    expectEqual(child.wait(), .code(0))
  }

  @Test func aProgramThatCannotBeExecutedSaysWhy() throws {
    let null = try FileSystem.open("/dev/null", for: .read)
    func reason(_ path: String, in directory: String? = nil) -> Errno? {
      do throws(Errno) {
        _ = try ChildProcess(
          path, workingDirectory: directory, standardInput: null, standardOutput: null,
          standardError: null)
        return nil
      } catch {
        return error
      }
    }
    expectEqual(reason("/nowhere/at/all"), .noSuchFile)
    expectEqual(reason("/dev/null"), .permissionDenied)
    expectEqual(reason("/bin/sh", in: "/nowhere/at/all"), .noSuchFile)
  }

  @Test func aChildStartsWithTheStandardDescriptorsAlone() throws {
    let pipe = try TestPipe()
    // Inherited by all children but for what spawning closes.
    let leak = fcntl(pipe.reading, F_DUPFD, 3)
    defer { close(leak) }
    let child = try shell("ls /proc/$$/fd", into: pipe)
    try expectEqual(pipe.readAll(), "0\n1\n2\n")
    child.wait()
  }

  @Test func aChildStartsWithoutIgnoredOrBlockedSignals() throws {
    let pipe = try TestPipe()
    // This process ignores SIGPIPE, and the signals that onSignals blocks are blocked.
    let loop = try EventLoop()
    let blocked = try loop.onSignals([Signal(rawValue: SIGUSR2)]) { _ in }
    let child = try shell("exec grep -E 'Sig(Ign|Blk)' /proc/self/status", into: pipe)
    let status = try pipe.readAll()
    expectEqual(status, "SigBlk:\t0000000000000000\nSigIgn:\t0000000000000000\n")
    child.wait()
    loop.remove(blocked)
  }

  @Test func killingTheGroupKillsGrandchildren() throws {
    let pipe = try TestPipe()
    let child = try shell("sleep 1000 & echo started; wait", into: pipe)
    try expectEqual(pipe.read(), "started\n")
    child.signalGroup(.kill)
    expectEqual(child.wait(), .signal(.kill))
    // Ends only when the last holder of the pipe, the grandchild, is gone.
    try expectEqual(pipe.readAll(), "")
  }

  @Test func aGrandchildDoesNotOutliveTheChild() throws {
    let pipe = try TestPipe()
    let child = try shell("sleep 1000 & exit 3", into: pipe)
    expectEqual(child.wait(), .code(3))
    try expectEqual(pipe.readAll(), "")
  }

  @Test func aReleasedChildIsKilled() throws {
    let pipe = try TestPipe()
    var child: ChildProcess? = try shell("echo started; exec sleep 1000", into: pipe)
    try expectEqual(pipe.read(), "started\n")
    expectEqual(child?.exit, nil)
    child = nil
    try expectEqual(pipe.readAll(), "")
  }

  @Test func aChildDiesWithTheThreadThatSpawnedIt() throws {
    final class Spawner {
      let pipe: TestPipe
      var child: Result<ChildProcess, any Error>?
      init(_ pipe: TestPipe) { self.pipe = pipe }
    }
    let spawner = Spawner(try TestPipe())
    // The kernel's parent-death signal is about the parent's thread.
    var thread = pthread_t()
    let start = pthread_create(
      &thread, nil,
      { context in
        let spawner = Unmanaged<Spawner>.fromOpaque(context!).takeUnretainedValue()
        spawner.child = Result {
          let null = try FileSystem.open("/dev/null", for: .read)
          return try ChildProcess(
            "/bin/sleep", ["1000"], standardInput: null, standardOutput: null, standardError: null)
        }
        return nil
      }, Unmanaged.passUnretained(spawner).toOpaque())
    expectEqual(start, 0)
    pthread_join(thread, nil)
    try expectEqual(require(spawner.child).get().wait(), .signal(.kill))
  }

  @Test func aStoppedChildGoesOn() throws {
    let pipe = try TestPipe()
    let child = try shell("kill -STOP $$; echo on", into: pipe)
    child.signal(.continue)
    // A SIGCONT sent too early has no effect, so it is sent until the child has gone on.
    try pipe.readEnd?.makeNonBlocking()
    var output = ""
    while output != "on\n" {
      child.signal(.continue)
      if let text = try pipe.read() { output += text }
    }
    expectEqual(child.wait(), .code(0))
  }

  @Test func theLoopIsToldOfAnExit() throws {
    let loop = try EventLoop()
    var exits: [ChildProcess.Exit] = []
    for code in 0..<3 {
      try shell("exit \(code)", into: TestPipe()).onExit(on: loop) { exits.append($0) }
    }
    try loop.run()
    expectEqual(Set(exits), [.code(0), .code(1), .code(2)])
  }
}
