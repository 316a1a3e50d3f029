package import Testing

/// Reports the current case of a parameterized test as skipped. A whole test uses `.enabled(if:)` instead.
///
///     guard isInstalled(tool) else { return try skip("\(tool) is not installed") }
package func skip(_ reason: Comment) throws {
  #if compiler(>=6.3)
    try Test.cancel(reason)
  #else
    // Earlier versions of Swift Testing cannot skip a single case. This line has the form of their other skips.
    print("➜ Test case was cancelled: \"\(reason)\"")
  #endif
}
