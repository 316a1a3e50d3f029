import EddyTiming

/// The calls of a run into the code of its nodes, numbered from 1.
///
/// Nodes are objects of this process, so a trap in their code, such as an index out of range, ends it. The number of the
/// call is in memory that another process can share. That process then knows which call has trapped, and can repeat the
/// run up to there: the same seed gives the same calls.
package struct NodeCalls {
  /// A call that traps.
  package struct Trap: Hashable, Sendable {
    package var call: Int64
    /// The reason for the end of the process, in words.
    package var reason: String

    package init(call: Int64, reason: String) {
      self.call = call
      self.reason = reason
    }
  }

  /// The number of the call that goes on; negated, that of the last one, if none does.
  private let number: UnsafeMutablePointer<Int64>
  private let trap: Trap?
  private let planted: Int64?
  /// When a call that does not end is made to trap; nil for never.
  package var limit: StepWatch.Limit?

  /// - Parameters:
  ///   - number: Where the number of the call is written. It must outlive the run.
  ///   - trap: The call that is known to trap. Neither it nor a later one is made.
  ///   - planted: A call that traps by itself, so that tests see what becomes of it; nil for none.
  package init(number: UnsafeMutablePointer<Int64>, trap: Trap?, planted: Int64? = nil) {
    self.number = number
    self.trap = trap
    self.planted = planted
    number.pointee = 0
  }

  /// Notes that a call begins. Returns how it traps if that is known; then it must not be made.
  func begin() -> Trap? {
    let next = 1 - number.pointee
    if let trap, next >= trap.call { return trap }
    number.pointee = next
    precondition(next != planted, "a planted trap")
    return nil
  }

  /// Notes that the node's code runs again, as a part of the last call, so that recording does not change the numbers.
  func resume() { number.pointee = abs(number.pointee) }

  /// Notes that the call has returned.
  func end() { number.pointee = -number.pointee }
}
