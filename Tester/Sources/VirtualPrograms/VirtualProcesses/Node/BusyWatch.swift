/// Reports which nodes a run spends its real time on, so that a run that is stopped from outside can name the cause.
package struct BusyWatch {
  /// Called about five times per second that a node runs. Set before the first run, and never again.
  nonisolated(unsafe) package static var observer: ((_ node: String, _ lastMessage: String?) -> Void)?

  // Estimates in microseconds. Reading a clock at each stop would slow down the run.
  static let stopTime = 20
  static let tickTime = 10_000
  private static let interval = 200_000

  private var elapsed = 0

  /// Returns whether a report is due.
  mutating func add(_ microseconds: Int) -> Bool {
    elapsed += microseconds
    guard elapsed >= Self.interval else { return false }
    elapsed = 0
    return true
  }
}
