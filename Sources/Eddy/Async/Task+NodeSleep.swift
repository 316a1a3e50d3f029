import EddyNode
import EddyWire

// These overloads shadow the standard library's `Task.sleep` in files that import Eddy. The standard library's waits on the
// machine's clock and resumes on another thread, so a simulation would end before the task continues.

extension Task where Success == Never, Failure == Never {
  /// In a task of a node, waits on the node's clock, as `node.sleep(for:)` does. In any other task, waits on the machine's.
  ///
  /// Throws `CancellationError` when the task is cancelled.
  public static func sleep(for duration: Duration) async throws {
    guard let executor = NodeExecutor.current else { return try await sleep(for: duration, tolerance: nil) }
    do { try await executor.node.sleep(for: duration) } catch { throw _Concurrency.CancellationError() }
  }

  /// The same as `sleep(for:)`.
  public static func sleep(nanoseconds: UInt64) async throws {
    try await sleep(for: .nanoseconds(nanoseconds))
  }
}
