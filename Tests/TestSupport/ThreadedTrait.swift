package import Testing

/// Runs a few test cases at a time, each on a thread that it may block.
///
/// Swift Testing starts all tests at once on the cooperative pool, which has one thread per core. Tests that compute or
/// wait for a program would occupy these threads, and delay the timers and the results of all other tests by minutes.
package struct ThreadedTrait: SuiteTrait, TestTrait, TestScoping {
  @TaskLocal private static var hasThread = false

  fileprivate let isAlone: Bool

  package var isRecursive: Bool { true }

  package func scopeProvider(for test: Test, testCase: Test.Case?) -> Self? {
    let isSerializedSuite = test.isSuite && test.traits.contains { $0 is ParallelizationTrait }
    return !Self.hasThread && (testCase != nil || isSerializedSuite) ? self : nil
  }

  package func provideScope(
    for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
  ) async throws {
    // A serialized suite keeps one thread. If its tests queued one by one, they would run last, on a single core.
    let thread = await ThreadPool.shared.take(isAlone ? .alone : test.isSuite ? .first : .inOrder)
    defer { ThreadPool.shared.release(thread) }
    try await Self.$hasThread.withValue(true) {
      try await withTaskExecutorPreference(thread) { try await function() }
    }
  }
}

extension Trait where Self == ThreadedTrait {
  /// For every top-level suite.
  package static var threaded: Self { Self(isAlone: false) }

  /// For a top-level suite that no other test may run beside.
  package static var threadedAlone: Self { Self(isAlone: true) }
}
