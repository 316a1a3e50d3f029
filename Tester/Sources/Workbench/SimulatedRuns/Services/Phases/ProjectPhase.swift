import EddyNetwork
import EddyTiming

/// A part of a self-driven test, with its own deadline.
///
///     StartupPhase → CommandPhase → HealthPhase
///                   ↘ SuitePhase
///
/// A ``FailurePhase`` may follow any of them.
protocol ProjectPhase: AnyObject, ProjectPart {
  /// When ``advance()`` is next due, if the last call was at this instant.
  func nextDeadline(after last: Instant) -> Instant?
  /// Does what is due.
  func advance() -> PhaseStep
  /// Sees a packet before the network does. Returns whether it is lost.
  func intercept(_ packet: SocketTransmission, id: Int) -> Bool
  /// What the setup waits for, such as `db to become healthy`.
  var awaited: String? { get }
}

enum PhaseStep {
  /// Nothing more is due at this instant.
  case wait
  /// Another stage has begun, in which something may be due.
  case again
  case next(any ProjectPhase)
  /// The run is over.
  case end
  /// A failure that has been recorded ends the test.
  case fail
}

extension ProjectPhase {
  func intercept(_ packet: SocketTransmission, id: Int) -> Bool { false }
  var awaited: String? { nil }
}

extension Instant {
  func ifLater(than other: Instant) -> Instant? { self > other ? self : nil }
}
