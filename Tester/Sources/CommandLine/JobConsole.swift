import EddyEngine
import EddySweeps
import EddyText

/// The output of a test that runs as a job of a grade or a Raft step. Its parent also needs to know the stages.
final class JobConsole: TestObserver {
  private let console = Console()

  var isTerminal: Bool { console.isTerminal }
  var width: Int? { console.width }

  /// All that the fork of such a job does: see ``Job/TestRunner``.
  static func runTest(_ arguments: [String]) -> Int32 {
    // The job has fewer variables than its parent, and other arguments.
    Secrets.known = Secrets(ofProcessWith: CanonicalArguments.of(arguments))
    let observer = JobConsole()
    do {
      return try TestEngine.run(TestRequest(parsing: arguments, origin: .job), observer: observer).verdict
        .exitCode
    } catch {
      return observer.reject(error).exitCode
    }
  }

  func handle(_ event: TestEvent) {
    switch event {
    case .stage(let stage): Job.send(.stage(stage))
    case .stored(let directory, let command): Job.send(.stored(directory: directory, command: command))
    case .result, .message, .status, .progress: console.handle(event)
    }
  }
}
