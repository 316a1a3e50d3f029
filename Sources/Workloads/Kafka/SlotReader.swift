import EddyNode
import EddyTiming

/// Reads keys of lin-kv whose values never change and may be long.
///
/// A read is repeated when no reply comes, but a late reply still counts: a long value may take longer than the timeout
/// every time. While long replies arrive nothing is repeated, because the others are queued behind them.
final class SlotReader {
  private final class Read {
    let key: String
    var attemptsLeft: Int
    /// Nil once it has run.
    var then: ((Result<RawJSON?, RPCError>, Node) -> Void)?
    var timer: TimerID?
    var backoff = Backoff()

    init(_ key: String, attempts: Int, then: @escaping (Result<RawJSON?, RPCError>, Node) -> Void) {
      (self.key, attemptsLeft, self.then) = (key, attempts, then)
    }
  }

  /// A value that may nest more deeply than a client's, because it has such values inside.
  private struct StoredValue: JSONDecodable {
    let json: RawJSON

    init(reading reader: inout JSONReader) throws(JSONError) {
      json = try reader.readSlice().withUnsafeBufferPointer { RawJSON(validated: $0) }
    }
  }

  /// The shortest time after which a read is repeated.
  private static let timeout = KeyValueStore.linearizable.timeout
  /// The limit of the backoff, unless round trips are longer.
  private static let longestBackoff = Duration.seconds(4)
  /// The longest wait for the reply behind a long one.
  private static let longestPatience = Duration.seconds(10)
  /// The length from which a reply may delay others.
  private static let longReply = 64 << 10

  private let store = KeyValueStore(KeyValueStore.linearizable.name, timeout: .seconds(60))
  /// The time before which no read is repeated.
  private var patientUntil = Instant.zero

  /// Runs `then` once: with the first reply, or with a timeout when no attempt is left.
  func read(
    _ key: String, attempts: Int, on node: Node, then: @escaping (Result<RawJSON?, RPCError>, Node) -> Void
  ) {
    attempt(Read(key, attempts: attempts, then: then), on: node)
  }

  private func attempt(_ read: Read, on node: Node) {
    read.attemptsLeft -= 1
    let sent = node.now
    store.read(read.key, as: StoredValue.self, attempts: 1, on: node) { [unowned self] reply, node in
      let result = reply.map { $0?.json }
      if case .failure(let error) = result, error == .noReply { return }
      if case .success(let value?) = result, value.bytes.count >= Self.longReply {
        patientUntil = node.now + min(node.now - sent + Self.timeout, Self.longestPatience)
      }
      if let timer = read.timer.take() { node.cancel(timer) }
      read.then.take()?(result, node)
    }
    let timeout = KeyValueStore.linearizable.expectedTimeout(on: node)
    repeatLater(
      read, after: read.backoff.next(timeout: timeout, longest: max(timeout, Self.longestBackoff)), on: node)
  }

  private func repeatLater(_ read: Read, after delay: Duration, on node: Node) {
    read.timer = node.after(delay) { [unowned self] node in
      read.timer = nil
      if node.now < patientUntil {
        repeatLater(read, after: patientUntil - node.now, on: node)
      } else if read.attemptsLeft > 0 {
        attempt(read, on: node)
      } else {
        read.then.take()?(.failure(.noReply), node)
      }
    }
  }
}
