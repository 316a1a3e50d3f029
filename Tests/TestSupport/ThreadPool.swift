import Glibc
import Synchronization

/// Lends each of its threads to one test case or serialized suite at a time.
package final class ThreadPool: Sendable {
  /// More than a small machine has cores, because many tests wait for real time to pass.
  package static let size = max(8, sysconf(Int32(_SC_NPROCESSORS_ONLN)))

  static let shared: ThreadPool = {
    // Changing the environment is only safe before the first test runs.
    bypassPythonShim()
    return ThreadPool()
  }()

  enum Turn {
    case first, inOrder
    /// When no other thread is in use. All of them stay idle meanwhile.
    case alone
  }

  private struct State {
    var idle = (0..<ThreadPool.size).map { _ in TestThread() }
    var waiting: ArraySlice<CheckedContinuation<TestThread, Never>> = []
    var waitingToBeAlone: [CheckedContinuation<TestThread, Never>] = []
    var isReserved = false

    mutating func lendThreads() {
      guard !isReserved else { return }
      while !idle.isEmpty, let test = waiting.popFirst() { test.resume(returning: idle.removeLast()) }
      guard idle.count == ThreadPool.size, let test = waitingToBeAlone.popLast() else { return }
      isReserved = true
      test.resume(returning: idle.removeLast())
    }
  }

  private let state = Mutex(State())

  func take(_ turn: Turn) async -> TestThread {
    await withCheckedContinuation { test in
      state.withLock { state in
        switch turn {
        case .first: state.waiting.insert(test, at: state.waiting.startIndex)
        case .inOrder: state.waiting.append(test)
        case .alone: state.waitingToBeAlone.append(test)
        }
        state.lendThreads()
      }
    }
  }

  func release(_ thread: TestThread) {
    state.withLock { state in
      state.idle.append(thread)
      state.isReserved = false
      state.lendThreads()
    }
  }
}
