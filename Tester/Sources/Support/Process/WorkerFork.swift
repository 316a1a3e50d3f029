import CEddyProcess
import EddyEventLoop

/// A fork of this process that computes some bytes. No process that it has started outlives this object.
package final class WorkerFork {
  private var supervisor: Int32?
  private let output: Descriptor
  /// A pipe that hangs up when the fork has ended.
  private let lifeline: Descriptor

  private init(supervisor: Int32, output: consuming Descriptor, lifeline: consuming Descriptor) {
    self.supervisor = supervisor
    self.output = output
    self.lifeline = lifeline
  }

  deinit { if let supervisor { _ = eddy_worker_end(supervisor) } }

  /// Calls `body` in a fork, which has only the calling thread and no standard error.
  package static func start(_ body: () -> [UInt8]) throws -> WorkerFork {
    let output: Descriptor = try FileSystem.memoryFile(with: "")
    let errors: Descriptor = try Descriptor.null()
    let pipe: Pipe = try Pipe()
    let supervisor: Int32 = try Errno.check(eddy_worker_fork(errors.number))
    if supervisor == 0 { System.exit(run(body, writingTo: output, holding: pipe)) }
    return WorkerFork(supervisor: supervisor, output: output, lifeline: pipe.readEnd)
  }

  private static func run(
    _ body: () -> [UInt8], writingTo output: borrowing Descriptor, holding pipe: borrowing Pipe
  ) -> Int32 {
    let bytes: [UInt8] = body()
    do { try bytes.withUnsafeBytes { try output.writeAll($0) } } catch { return 1 }
    return 0
  }

  /// Waits for the end of one of the workers, and returns its index; nil after the timeout or a signal.
  package static func firstEnded(of workers: [WorkerFork], milliseconds: Int32) -> Int? {
    let pipes: [Int32] = workers.map { $0.lifeline.number }
    let index: Int32 = eddy_first_hang_up(pipes, Int32(pipes.count), milliseconds)
    return index < 0 ? nil : Int(index)
  }

  /// Ends the fork. Returns its bytes; nil if it has crashed or was not done.
  package func finish() -> [UInt8]? {
    guard let process = supervisor.take(), eddy_worker_end(process) else { return nil }
    return try? FileSystem.bytes(of: "/proc/self/fd/\(output.number)")
  }
}
