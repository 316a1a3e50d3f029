import EddyCheckers
import EddyHistory
import EddyTiming

@testable import EddyRaftLab

/// A trace as tests write it. Each line is `[MILLISECONDS] NODE TEXT`, where the text is a log line, `sends` or `restarts`. A line
/// without a time follows the previous line by 10 ms.
struct TraceScript {
  private(set) var recorder: RaftRecorder
  private(set) var events: [String] = []

  init(_ script: String, nodes: Int = 3, isOrdered: Bool = true, end: Int? = nil, stateLimit: Int = 10_000) {
    recorder = RaftRecorder(nodes: (0..<nodes).map { "n\($0)" }, stateLimit: stateLimit)
    recorder.trace.isOrdered = isOrdered
    var milliseconds = 0
    for line in script.split(separator: "\n") {
      var words = line.split(separator: " ")
      milliseconds = Int(words[0]) == nil ? milliseconds + 10 : Int(words.removeFirst())!
      let (node, time) = (Int(words.removeFirst().dropFirst())!, Instant.zero + .milliseconds(milliseconds))
      if words == ["restarts"] {
        recorder.noteStop(of: node, at: time)
        recorder.noteStart(of: node, at: time)
      } else if words == ["sends"] {
        recorder.noteMessage(from: node, to: 0, length: 1, at: time)
      } else {
        let found = Array(words.joined(separator: " ").utf8).withUnsafeBytes {
          recorder.take($0, from: node, at: time)
        }
        events += found.map { "\($0) n\(node)" }
      }
    }
    recorder.trace.end = .zero + .milliseconds(end ?? milliseconds + 100)
  }

  var trace: RaftTrace { recorder.trace }
  var lastState: RaftState? { trace.changes.last?.state }
  var violation: RaftFinding? { InvariantChecker.firstViolation(in: trace) }

  func results(
    _ requirements: RaftRequirement..., history: History = History(), disks: DiskRecord = DiskRecord(),
    change: (inout RaftTrace) -> Void = { _ in }
  ) -> Results {
    var options = RaftLabOptions()
    options.requirements = requirements
    var trace = trace
    change(&trace)
    var results = Results(history: History(), workload: NoChecker())
    results.acceptEmptyHistory()
    return RaftChecker(trace, history, options, disks: disks).adding(to: results, hasClients: false)
  }

  /// n0 leads term 1 from 40 ms on.
  static let election = """
    n0 role=candidate term=1 vote=n0 log= commit=0
    n1 role=follower term=1 vote=n0 log= commit=0
    n2 role=follower term=1 vote=- log= commit=0
    n0 role=leader

    """
}
