package import EddyTiming

extension Node {
  /// Logs that the driver has dropped a line of input that is longer than ``maximumLineLength``.
  package func reportLongLine(length: Int, at now: Instant) {
    reportDroppedInput("its \(length) bytes are more than the maximum of \(maximumLineLength)", at: now)
  }
}
