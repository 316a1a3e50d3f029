/// The suite no longer has a fault that a request names, so no seed can run, and the verdict is Unknown.
package struct MissingFault: Error {
  let reason: String

  /// Reports the verdict of a replay.
  package func conclude(_ observer: any TestObserver) -> TestResult {
    observer.report("Unknown: \(reason)")
    return TestResult(.unknown)
  }
}
