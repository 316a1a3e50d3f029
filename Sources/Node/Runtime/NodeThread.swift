/// The one thread that may use a node.
package struct NodeThread {
  private let owner: UInt64
  private let current: @convention(c) () -> UInt64

  /// The thread that calls.
  ///
  /// - Parameter current: Names the thread that calls it; never 0.
  package init(current: @escaping @convention(c) () -> UInt64) {
    self.init(owner: current(), current: current)
  }

  private init(owner: UInt64, current: @escaping @convention(c) () -> UInt64) {
    self.owner = owner
    self.current = current
  }

  /// No thread at all.
  package static var nobody: NodeThread { NodeThread(owner: 0, current: { 1 }) }

  /// Ends the process if another thread calls.
  @inline(__always)
  func check() {
    if current() != owner { Self.refuse() }
  }

  @inline(never)
  private static func refuse() -> Never {
    // In optimized code a precondition prints no reason.
    fatalError(
      "a node was used from another thread, as by an unstructured `Task`: start tasks with `node.task { … }`")
  }
}

/// The tasks of a node, for those who write handlers that wait.
package protocol NodeTasks: AnyObject {
  /// The least number of tasks that wait for something other than their node.
  var waitingElsewhere: Int { get }

  /// Cancels all: the node is gone.
  func end()
}
