import Glibc
import Synchronization

/// A thread that runs tasks until the process exits.
final class TestThread: TaskExecutor {
  private let jobs = Mutex<[UnownedJob]>([])
  private nonisolated(unsafe) let jobCount = UnsafeMutablePointer<sem_t>.allocate(capacity: 1)

  init() {
    sem_init(jobCount, 0, 0)
    var thread = pthread_t()
    let error = pthread_create(
      &thread, nil, { Unmanaged<TestThread>.fromOpaque($0!).takeUnretainedValue().run() },
      Unmanaged.passRetained(self).toOpaque())
    precondition(error == 0, "pthread_create failed with error \(error)")
  }

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    jobs.withLock { $0.append(job) }
    sem_post(jobCount)
  }

  private func run() -> Never {
    while true {
      // A signal can interrupt the wait.
      guard sem_wait(jobCount) == 0 else { continue }
      jobs.withLock { $0.removeFirst() }.runSynchronously(on: asUnownedTaskExecutor())
    }
  }
}
