import EddyEventLoop
import EddyProcess
import EddyTiming

/// Makes SIGINT, SIGTERM and SIGHUP end only the search that follows a verdict, instead of the process.
final class SearchInterruption {
  /// The time after which a signal ends the process all the same. The files of a large run take some seconds.
  private static let graceSeconds: Int32 = 60

  /// The signal's number. With built-in nodes, a fork does the search, and its parent needs to know too.
  private let shared: UnsafeMutablePointer<Int64>? = System.sharedNumber()

  /// When `--budget` ends a search.
  var deadline: Instant?
  var isOutOfTime: Bool { deadline.map { System.monotonicNow >= $0 } ?? false }

  /// The signal that has ended a search.
  var signal: Signal? {
    let number: Int32 = System.deferredInterruption ?? Int32(shared?.pointee ?? 0)
    return number == 0 ? nil : Signal(rawValue: number)
  }

  func record(_ signal: Signal) { shared?.pointee = Int64(signal.rawValue) }

  /// Returns whether ``end()`` must follow.
  func begin() -> Bool { System.deferInterruptions(seconds: Self.graceSeconds) }

  /// Gives signals their earlier effect, unless one has arrived.
  func end() {
    System.endDeferral()
    if let signal { record(signal) }
  }
}
