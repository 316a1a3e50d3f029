import EddyEventLoop
import EddyNode

/// Runs the tasks of one node, one step at a time and in the order in which they became ready.
///
/// The steps run within the node's turns: when a task starts, and when what it waits for has happened. So a node
/// with tasks has one thread and one order, as any other.
final class NodeExecutor: TaskExecutor, NodeTasks, @unchecked Sendable {
  /// The number of times that tasks may make each other ready within a turn. A task that does so without end must not
  /// keep the node from its input.
  private static let roundLimit = 1_000

  unowned let node: Node
  private var ready: [UnownedJob] = []
  private var isRunning = false
  private var isScheduled = false
  /// The thread that runs the node.
  private var thread = System.currentThread

  /// The tasks that have not ended, by number.
  private var tasks: [Int: Task<Void, Never>] = [:]
  private var nextTask = 0
  /// The number of tasks, those of groups included, that wait for the node.
  var waitCount = 0
  var waitingElsewhere: Int { max(0, tasks.count - waitCount - ready.count) }
  /// Whether the node is gone, and nothing will come that a task could wait for.
  private(set) var hasEnded = false

  private init(_ node: Node) { self.node = node }

  /// The node's executor, which is made when it is first needed.
  static func of(_ node: Node) -> NodeExecutor {
    if let tasks = node.tasks { return unsafeDowncast(tasks, to: NodeExecutor.self) }
    let executor = NodeExecutor(node)
    node.tasks = executor
    return executor
  }

  /// The executor whose task calls; nil if the caller is no task of a node.
  static var current: NodeExecutor? {
    guard let running = System.threadContext else { return nil }
    let executor = Unmanaged<NodeExecutor>.fromOpaque(running).takeUnretainedValue()
    return executor.isOfCurrentTask ? executor : nil
  }

  /// Whether the task that calls is one of this node's.
  var isOfCurrentTask: Bool { withUnsafeCurrentTask { $0?.unownedTaskExecutor } == asUnownedTaskExecutor() }

  /// Starts a task, which runs until it first waits before this returns.
  func start(_ body: @escaping (Node) async -> Void) -> Task<Void, Never> {
    let number = nextTask
    nextTask += 1
    let work = Work(node: node, body: body)
    return runNow {
      let task = Task(executorPreference: self) {
        await work.body(work.node)
        self.tasks[number] = nil
      }
      tasks[number] = task
      return task
    }
  }

  /// What a task captures. Both stay on the node's thread, which the compiler cannot know.
  private struct Work: @unchecked Sendable {
    let node: Node
    let body: (Node) async -> Void
  }

  /// Makes a waiting task ready, and runs it unless another one is running.
  func resume(_ continuation: UnsafeContinuation<Void, Never>) { runNow { continuation.resume() } }

  /// Runs what `body` makes ready, without a turn of its own.
  private func runNow<Result>(_ body: () -> Result) -> Result {
    thread = System.currentThread
    let wasScheduled = isScheduled
    isScheduled = true
    let result = body()
    isScheduled = wasScheduled
    run()
    return result
  }

  func enqueue(_ job: consuming ExecutorJob) {
    // In optimized code a precondition prints no reason.
    guard System.currentThread == thread else {
      fatalError(
        "a task of a node was resumed on another thread: wait with `node.sleep(for:)` or `node.call`, not for a clock or a thread"
      )
    }
    ready.append(UnownedJob(job))
    // A continuation of the handler's own was resumed outside of a task.
    if !isRunning, !isScheduled { schedule() }
  }

  private func schedule() {
    isScheduled = true
    node.after(.zero) { _ in
      self.isScheduled = false
      self.run()
    }
  }

  private func run() {
    guard !isRunning else { return }
    isRunning = true
    thread = System.currentThread
    let outer = System.threadContext
    System.threadContext = Unmanaged.passUnretained(self).toOpaque()
    defer { System.threadContext = outer }
    var rounds = 0
    while !ready.isEmpty, rounds < Self.roundLimit {
      var round: [UnownedJob] = []
      swap(&ready, &round)
      for job in round { job.runSynchronously(on: asUnownedTaskExecutor()) }
      rounds += 1
    }
    isRunning = false
    if !ready.isEmpty { schedule() }
  }

  func end() {
    hasEnded = true
    for (_, task) in tasks.sorted(by: { $0.key < $1.key }) { task.cancel() }
    run()
  }
}
