/// No seed can run, so the verdict is Unknown. For example, a suite no longer has the fault that a request names.
package struct NothingToTest: Error {
  let reason: String

  /// Reports the verdict of a replay.
  package func conclude(_ observer: any TestObserver) -> TestResult {
    observer.report("Unknown: \(reason)")
    return TestResult(.unknown)
  }
}
