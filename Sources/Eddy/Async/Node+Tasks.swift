import EddyEventLoop
public import EddyNode
public import EddyWire

extension Node {
  /// Runs `body` as a task of this node, on its thread: at once until it first waits, then whenever what it waits for has
  /// happened.
  ///
  ///     func start(on node: Node) {
  ///       node.task { node in
  ///         while !Task.isCancelled {
  ///           try? await node.sleep(for: .seconds(1))
  ///           self.sendWhatIsNew(on: node)
  ///         }
  ///       }
  ///     }
  ///
  /// Within it, task groups, `async let` and `Task.sleep(for:)` work as usual. `Task { … }` does not: it runs on another
  /// thread, and ends the process with a message if it uses the node.
  @discardableResult
  public func task(_ body: @escaping (Node) async -> Void) -> Task<Void, Never> {
    NodeExecutor.of(self).start(body)
  }

  /// Waits for `duration`. Throws `RPCError.cancelled` when the task is cancelled.
  public func sleep(for duration: Duration) async throws(RPCError) {
    try await wait { wake in after(duration) { wake(.success(()), $0) } }
  }

  /// Waits until everything that was appended to the node's disk is durable. The node must have one.
  ///
  /// Throws an error of code 13, crash, if the disk is full.
  public func syncStorage() async throws(RPCError) {
    guard let storage else { preconditionFailure("the node has no disk") }
    try await wait { then in
      storage.sync { error, node in then(error.map { .failure(.crash($0.reason)) } ?? .success(()), node) }
    }
  }

  /// Waits for a callback: for everything that calls a closure with a result, on this node's thread.
  ///
  ///     let value = try await node.wait { store.read("sum", as: Int.self, on: node, then: $0) }
  ///
  /// - Parameter start: Starts the work. The first call of the closure it is passed counts, others are ignored.
  public func wait<Value>(
    _ start: (@escaping (Result<Value, RPCError>, Node) -> Void) -> Void
  ) async throws(RPCError) -> Value {
    let executor = NodeExecutor.of(self)
    guard executor.isOfCurrentTask else {
      fatalError(
        "only a task of this node can wait: `AsyncHandler.handle` or `node.task`, and their task groups")
    }
    if Task.isCancelled { try await executor.endCancelledWait() }
    let wait = Wait<Value>(executor)
    start { result, _ in wait.end(with: result) }
    await withTaskCancellationHandler {
      await withUnsafeContinuation { wait.suspend($0) }
    } onCancel: {
      wait.end(with: .failure(.cancelled))
    }
    return try wait.result!.get()
  }
}

extension RPCError {
  /// 0, indefinite: the task that waited for an answer was cancelled.
  public static var cancelled: RPCError { .timeout("the task was cancelled") }
}

/// One task that waits, and what it waits for.
private final class Wait<Value>: @unchecked Sendable {
  private let executor: NodeExecutor
  private var continuation: UnsafeContinuation<Void, Never>?
  private(set) var result: Result<Value, RPCError>?

  init(_ executor: NodeExecutor) { self.executor = executor }

  func suspend(_ continuation: UnsafeContinuation<Void, Never>) {
    guard result == nil else { return continuation.resume() }
    self.continuation = continuation
    executor.waitCount += 1
  }

  func end(with result: Result<Value, RPCError>) {
    guard self.result == nil else { return }
    self.result = result
    guard let continuation = continuation.take() else { return }
    executor.waitCount -= 1
    executor.resume(continuation)
  }
}

extension NodeExecutor {
  /// Lets a cancelled task go on with an error, after all others that are ready: one that tries again and again must not
  /// keep them from running. Once the node is gone it never goes on.
  fileprivate func endCancelledWait() async throws(RPCError) {
    await Task.yield()
    if hasEnded { await withUnsafeContinuation { (_: UnsafeContinuation<Void, Never>) in } }
    throw .cancelled
  }
}
