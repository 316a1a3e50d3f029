import CEddyEventLoop
import CEddyProcess

/// A process that outlives this one and then kills the process groups that this one has left running.
///
/// The kernel kills the children of a process that is killed, but not what those have started, such as
/// the program itself when a shell script runs it.
enum Watchdog {
  /// The descriptor that takes requests, negative if the watchdog could not be started. Opened for the
  /// first child and never closed: its closing tells the watchdog that this process has ended.
  private static let requests = eddy_watchdog_start()
  /// Whether this process is a fork that must not use ``requests``. Such a process has one thread.
  nonisolated(unsafe) private static var isSeparateFork: Bool = false
  nonisolated(unsafe) private static var requestsOfFork: Int32?

  /// Gives a fork a watchdog of its own, so that its children end when it is killed and its parent goes on.
  static func leaveParent() { (isSeparateFork, requestsOfFork) = (true, nil) }

  /// Makes the watchdog kill a group when this process ends.
  static func watch(_ group: Int32) { request(group) }

  /// Undoes ``watch(_:)``: the group has ended, and its number may soon name another.
  static func forget(_ group: Int32) { request(-group) }

  private static func request(_ group: Int32) {
    if isSeparateFork, requestsOfFork == nil { requestsOfFork = eddy_watchdog_start() }
    // A failure is ignored: children run without a watchdog, too.
    withUnsafeBytes(of: group) { _ = eddy_write(requestsOfFork ?? requests, $0.baseAddress!, $0.count) }
  }
}
