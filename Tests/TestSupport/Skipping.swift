package import Testing

/// Reports the current case of a parameterized test as skipped. A whole test uses `.enabled(if:)` instead.
///
///     guard isInstalled(tool) else { return try skip("\(tool) is not installed") }
package func skip(_ reason: Comment) throws {
  // Swift Testing prints nothing about a single case, so Tester/Tests/Scripts/run.py counts these lines.
  print("\nSkipped a test case: \(reason)")
  try Test.cancel(reason)
}
