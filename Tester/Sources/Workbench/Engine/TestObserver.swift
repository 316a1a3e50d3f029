package import EddyHistory
import EddyStore
package import EddySweeps

/// What a test reports while it runs.
package enum TestEvent {
  /// A line of the results, for standard output.
  case result(String)
  /// A line beside the results, for standard error.
  case message(String)
  /// What the test does now. It replaces the previous status, and nil removes that.
  case status(String?)
  /// A status that also belongs in a log from time to time, or at once if `isVerbose`.
  case progress(String, isVerbose: Bool, isPreparing: Bool)
  case stage(RunStage)
  /// A run has been stored, and this command replays it.
  case stored(directory: String, command: String)
}

/// Receives the events of a test. Those of a run of built-in nodes arrive in a fork.
package protocol TestObserver: AnyObject {
  /// Whether a status is shown at all.
  var isTerminal: Bool { get }
  /// The largest length of a status, in characters; nil if there is no limit.
  var width: Int? { get }

  func handle(_ event: TestEvent)
}

extension TestObserver {
  /// For standard output.
  package func report(_ line: String) { handle(.result(line)) }
  package func report(_ diagnostic: Diagnostic) { report(diagnostic.line) }
  /// For standard error.
  package func print(_ line: String) { handle(.message(line)) }
  package func print(_ diagnostic: Diagnostic) { print(diagnostic.line) }
  package func show(_ status: String) { handle(.status(status)) }
  package func clear() { handle(.status(nil)) }

  func progress(_ line: String, isVerbose: Bool, isPreparing: Bool = false) {
    handle(.progress(line, isVerbose: isVerbose, isPreparing: isPreparing))
  }

  /// Calls `body`, which runs nodes, and tells when that begins and ends.
  func timing<Value>(_ body: () throws -> Value) rethrows -> Value {
    handle(.stage(.nodesStarted))
    defer { handle(.stage(.nodesEnded)) }
    return try body()
  }

  /// Reports the error that has ended a test in a fork, and returns its verdict.
  package func reject(_ error: any Error) -> TestVerdict {
    let isOfRequest: Bool = error is UsageError || error is FileProblem
    print(.error(isOfRequest ? .badArguments : .commandFailed, "\(error)"))
    return isOfRequest ? .rejected : .aborted
  }

  /// Writes a store's list of runs anew. An error, such as a full disk, is reported and changes no exit code.
  package func updateIndex(of store: String) {
    do {
      try StoreIndex.update(store)
    } catch {
      print(.warning(.indexNotUpdated, "cannot update the list of runs: \(error)"))
    }
  }
}

/// Shows nothing, and keeps the permanent lines.
package final class LineRecorder: TestObserver {
  package private(set) var lines: [String] = []
  package var isTerminal: Bool { false }
  package var width: Int? { nil }

  package init() {}

  package func handle(_ event: TestEvent) {
    switch event {
    case .result(let line), .message(let line): lines.append(line)
    case .status, .progress, .stage, .stored: break
    }
  }
}
