/// The commands of this node's clients that are not known to be executed.
///
/// A command gets its number when it first leaves the queue. Until then it can be withdrawn; from then on it
/// is sent until it is executed.
struct ProposalQueue {
  /// A restart uses up at most twice as many numbers, which leaves room for hundreds of millions of restarts.
  private static let gap = 1 << 32

  private let name: Int
  /// The number of the first command of this process: its name, until it learns of a greater number.
  private(set) var session: Int
  /// Commands that have a number, from `firstNumber` on, with the host's tokens.
  private var numbered: [(token: Int, command: RaftCommand)] = []
  private var firstNumber: Int
  /// Commands that nobody has seen yet.
  private var waiting: ArraySlice<(token: Int, command: RaftCommand)> = []
  /// The number of those commands with each token.
  private var waitingTokens: [Int: Int] = [:]
  /// The number of numbered commands in this node's log, from the first on. They need no sending.
  private var loggedCount = 0
  private(set) var byteCount = 0

  init(name: Int) { (self.name, session, firstNumber) = (name, name, name) }

  var isEmpty: Bool { numbered.isEmpty && waiting.isEmpty }

  /// Whether there are commands that are not in this node's log.
  var hasUnlogged: Bool { numbered.count > loggedCount || !waiting.isEmpty }

  mutating func add(_ command: RaftCommand, token: Int) {
    waiting.append((token, command))
    waitingTokens[token, default: 0] += 1
    byteCount += command.count
  }

  /// Removes a command that nobody has seen. Returns false if it may be executed.
  mutating func withdraw(_ token: Int) -> Bool {
    guard waitingTokens[token] != nil, let index = waiting.firstIndex(where: { $0.token == token }) else {
      return false
    }
    byteCount -=
      (index == waiting.startIndex ? waiting.removeFirst() : waiting.remove(at: index)).command.count
    noteRemoved(token)
    return true
  }

  private mutating func noteRemoved(_ token: Int) {
    waitingTokens[token] = waitingTokens[token].flatMap { $0 > 1 ? $0 - 1 : nil }
    // A slice keeps the elements before its start alive.
    if waiting.startIndex > waiting.count { waiting = ArraySlice(Array(waiting)) }
  }

  /// Whether so few commands are on their way to the leader that the next report may carry them again.
  var isCheapToRepeat: Bool { numbered.count - loggedCount < 8 }

  /// Starts a new session if an earlier process has reached a higher number than this one has used. The commands with
  /// lower numbers can no longer be executed, so they get new ones.
  ///
  /// That process may have sent further commands, but far fewer than the gap. Another process may have continued after the
  /// same number, but with another name.
  mutating func continueNumbering(after known: Int) {
    guard known >= firstNumber + numbered.count else { return }
    session = known + Self.gap + name % Self.gap
    firstNumber = session
    loggedCount = 0
  }

  /// The first commands that are not in the log, numbered: as many as weigh at most `limit` bytes, and at least one;
  /// nil if there are none.
  mutating func batch(origin: Int, limit: Int) -> Batch? {
    guard hasUnlogged else { return nil }
    var (end, weight) = (loggedCount, 0)
    while end < numbered.count + waiting.count {
      weight +=
        (end < numbered.count ? numbered[end] : waiting[waiting.startIndex + end - numbered.count]).command
        .count + 1
      if weight > limit, end > loggedCount { break }
      end += 1
    }
    let taken = max(0, end - numbered.count)
    numbered.append(contentsOf: waiting.prefix(taken))
    waiting.removeFirst(taken)
    for (token, _) in numbered.suffix(taken) { noteRemoved(token) }
    return Batch(
      origin: origin, session: session, first: firstNumber + loggedCount,
      commands: numbered[loggedCount..<end].map(\.command))
  }

  /// Whether there are commands after those of a batch of this queue.
  func hasCommands(after batch: Batch) -> Bool {
    batch.last + 1 < firstNumber + numbered.count + waiting.count
  }

  /// Whether others may have a batch of this node: one of this process has left it before.
  func mayHaveSent(_ batch: Batch) -> Bool {
    batch.session != session || batch.last < firstNumber + numbered.count
  }

  /// Notes that this node's log holds a batch of its own.
  mutating func noteLogged(_ batch: Batch) {
    guard batch.session == session else { return }
    loggedCount = max(loggedCount, min(numbered.count, batch.last + 1 - firstNumber))
  }

  /// Notes that entries were removed from the log: commands may have to be sent again.
  mutating func forgetLogged() { loggedCount = 0 }

  /// Removes the commands up to a number: they were executed. Returns their tokens.
  mutating func complete(through number: Int) -> [Int] {
    let count = min(numbered.count, number + 1 - firstNumber)
    guard count > 0 else { return [] }
    let done = numbered.prefix(count)
    byteCount -= done.reduce(0) { $0 + $1.command.count }
    let tokens = done.map(\.token)
    numbered.removeFirst(count)
    firstNumber += count
    loggedCount = max(0, loggedCount - count)
    return tokens
  }
}
