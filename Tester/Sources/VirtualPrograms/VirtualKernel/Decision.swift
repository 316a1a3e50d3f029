import EddyTiming

/// What becomes of a system call. The kernel model and the disk model both answer with a decision.
package enum Decision: Equatable, Sendable {
  /// The call returns this result. Linux does not run the call.
  case emulate(Int)
  /// Like ``emulate(_:)``, but other threads run first.
  case yield(Int)
  /// The call returns this result after a delay, which no signal interrupts.
  case delay(Duration, result: Int)
  /// Linux runs the call, which does not block.
  case passThrough
  /// Linux runs the call, which only accesses a file and so does not use up the thread's time slice.
  case accessFile
  /// Linux runs the call, and the model that decided gets the result.
  case observe
  /// Linux runs this call instead. The model that decided gets the original call and the result.
  case rewrite(Syscall)
  /// Linux runs this call instead, and interrupts it where it would block. ``Kernel/attempted(_:by:)`` gets the result.
  case tryNonBlocking(Syscall)
  /// The thread blocks until the model resumes it.
  case block
  /// The call ends the thread or its process.
  case exit

  package static func fail(_ error: ErrorNumber) -> Decision { .emulate(error.result) }

  /// Returns the decision of `body`, or fails the call with the error that `body` throws.
  static func catching(_ body: () throws(ErrorNumber) -> Decision) -> Decision {
    do { return try body() } catch { return .fail(error) }
  }
}

/// How a thread that has stopped at a system call continues.
package enum Resumption: Equatable, Sendable {
  /// The call returns this result.
  case emulate(Int)
  /// The model decides the call again.
  case decide
  /// Linux runs the call.
  case passThrough
  /// The thread runs its signal handlers, and then makes the call again.
  case restart
}
