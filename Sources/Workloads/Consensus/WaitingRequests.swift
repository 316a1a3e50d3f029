import EddyNode
import EddyTiming

/// The clients' requests that are not answered, by their tokens.
struct WaitingRequests<Command: ReplicatedCommand> {
  struct Request {
    var message: Message
    var command: Command
    /// The number of a read; nil for a command that was proposed.
    var read: Int?
  }

  private var requests: [Int: Request] = [:]
  /// The tokens of reads, in the order in which they came.
  private var reads: [Int] = []
  /// Tokens with the instants at which patience ends, in order. Some may be answered.
  private var deadlines: [(deadline: Instant, token: Int)] = []
  private var lastToken = 0
  /// Unlike the other workloads, Raft limits only the size of the queue: one round can take any number of requests.
  private(set) var admission = Admission(maximumRequests: .max)
  /// The number of waiting writes to each key.
  private var writes: [CanonicalJSON: Int] = [:]

  /// The time at which the next request's patience ends; nil if none waits.
  private(set) var nextDeadline: Instant?

  var isEmpty: Bool { requests.isEmpty }

  /// Adds a request, and returns its token.
  mutating func add(_ request: Request, until deadline: Instant) -> Int {
    lastToken += 1
    requests[lastToken] = request
    if request.read != nil { reads.append(lastToken) }
    admission.add(request.message)
    for key in request.command.writtenKeys { writes[key, default: 0] += 1 }
    deadlines.append((deadline, lastToken))
    nextDeadline = nextDeadline ?? deadline
    return lastToken
  }

  mutating func remove(_ token: Int) -> Request? {
    guard let request = requests.removeValue(forKey: token) else { return nil }
    admission.remove(request.message)
    for key in request.command.writtenKeys { writes[key] = writes[key].flatMap { $0 > 1 ? $0 - 1 : nil } }
    return request
  }

  /// Removes the reads up to a number, and returns them in their order.
  mutating func removeReads(through number: Int) -> [Request] {
    let ready = reads.prefix { requests[$0].map { $0.read! <= number } ?? true }
    reads.removeFirst(ready.count)
    return ready.compactMap { remove($0) }
  }

  func hasWrite(to key: CanonicalJSON) -> Bool { writes[key] != nil }

  subscript(token: Int) -> Request? { requests[token] }

  /// Makes a request's patience end at `deadline`, which is not before that of any other.
  mutating func postpone(_ token: Int, to deadline: Instant) {
    deadlines.append((deadline, token))
    nextDeadline = nextDeadline ?? deadline
  }

  /// The tokens of requests whose patience has ended, each once.
  mutating func takeImpatient(at now: Instant) -> [Int] {
    let due = deadlines.prefix { $0.deadline <= now || requests[$0.token] == nil }
    deadlines.removeFirst(due.count)
    nextDeadline = deadlines.first?.deadline
    return due.map(\.token).filter { requests[$0] != nil }
  }
}
