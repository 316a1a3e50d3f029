import EddyRaft

/// Runs a replica in real time: one loop takes one event after the other.
public struct Server: Sendable {
  private enum Event {
    case bytes([UInt8], from: Int)
    case order(Order, Reply)
    case read(account: Int, Reply)
    case timer
  }

  /// The way back to a client. If it is dropped without an answer, as when the server ends, the client gets nil.
  private final class Reply: Sendable {
    private let answers: AsyncStream<Answer>.Continuation

    init(_ answers: AsyncStream<Answer>.Continuation) { self.answers = answers }
    deinit { answers.finish() }
    func send(_ answer: Answer) { answers.yield(answer) }
  }

  private let events: AsyncStream<Event>
  private let inbox: AsyncStream<Event>.Continuation

  public init() { (events, inbox) = AsyncStream.makeStream() }

  /// Hands the server what the network has brought from a node.
  public func deliver(_ bytes: [UInt8], from sender: Int) { inbox.yield(.bytes(bytes, from: sender)) }

  public func submit(_ order: Order) async -> Answer { await ask { .order(order, $0) } ?? .unknown }

  public func balance(of account: Int) async -> Answer {
    await ask { .read(account: account, $0) } ?? .unavailable
  }

  /// Waits for the answer to a request; nil if the server has ended without one.
  private func ask(_ request: (Reply) -> Event) async -> Answer? {
    await AsyncStream<Answer> { inbox.yield(request(Reply($0))) }.first { _ in true }
  }

  /// Serves until the task is cancelled, or the disk fails. The parameters are those of ``Replica``.
  ///
  /// - Parameter session: The present time in microseconds, by a clock that goes on between the node's processes.
  public func run(
    id: Int, count: Int, session: Int, disk: any Disk, send: @escaping @Sendable ([UInt8], Int) -> Void
  ) async throws {
    let outcome: Result<Void, any Error>
    do { outcome = .success(try await serve(id, count, session, disk, send)) } catch {
      outcome = .failure(error)
    }
    // Requests that are still queued are dropped.
    inbox.finish()
    for await _ in events {}
    try outcome.get()
  }

  private func serve(
    _ id: Int, _ count: Int, _ session: Int, _ disk: any Disk, _ send: @escaping ([UInt8], Int) -> Void
  ) async throws {
    // The leader's lease needs a clock that never goes back, and that goes on while the machine sleeps.
    let (origin, start) = (ContinuousClock.now, Instant.zero + .microseconds(session))
    let replica = try Replica(id: id, count: count, session: session, disk: disk, at: start, send: send)
    var timer = wake(at: origin)
    defer { timer?.cancel() }
    for await event in events {
      let now = start + origin.duration(to: .now)
      switch event {
      case .bytes(let bytes, let sender): try replica.receive(bytes, from: sender, at: now)
      case .order(let order, let reply): try replica.submit(order, at: now, reply: reply.send)
      case .read(let account, let reply): try replica.balance(of: account, at: now, reply: reply.send)
      case .timer: try replica.advance(to: now)
      }
      timer?.cancel()
      timer = wake(at: replica.nextDeadline.map { origin + ($0 - start) })
    }
  }

  private func wake(at deadline: ContinuousClock.Instant?) -> Task<Void, any Error>? {
    guard let deadline else { return nil }
    return Task {
      try await Task.sleep(until: deadline)
      inbox.yield(.timer)
    }
  }
}
