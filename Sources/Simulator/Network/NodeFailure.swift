/// A way in which a simulated handler ends its run or its unit test.
package enum NodeFailure: Equatable, Sendable {
  /// The node has trapped or has stopped taking part.
  case crashed(status: String)
  /// The node's timers expired more than this number of times at one instant.
  case endlessTimers(count: Int)
  /// The node has this number of bytes of unread input.
  case unreadInput(bytes: Int)

  /// - Parameter subject: Such as `node n0`.
  package func explanation(of subject: String) -> String {
    switch self {
    case .crashed(let status): "\(subject) crashed: \(status)"
    case .endlessTimers(let count):
      """
      \(subject) had timers fire \(count) times while no time passed. Check for a timer that reschedules \
      itself with no delay.
      """
    case .unreadInput(let bytes):
      """
      \(subject) has \(bytes >> 20) MiB of unread messages on its standard input. Check that it keeps \
      reading while it writes, and that it keeps up with its input.
      """
    }
  }
}
