/// What one side wrote on a connection that it had opened, and what came back before it wrote again.
///
/// Times are nanoseconds on the history's clock.
package struct TCPCall: Sendable {
  package enum Wire: String, Sendable { case http, redis, postgreSQL, opaque }

  package enum Effect: String, Sendable {
    /// A handshake, a ping, or the beginning of a transaction.
    case setup
    case read
    /// A change in a transaction that is still open.
    case tentative
    /// A lasting change, or a call that may be one.
    case change
  }

  /// Segments in one direction that belong together.
  package struct Write: Sendable {
    package let isRequest: Bool
    package var messages: [Int]
    /// When the last segment was sent.
    package var time: Int
  }

  package let caller: String
  package var callee: String
  /// The callee's.
  package let port: Int
  /// The `id` of the message that opened the connection.
  package let connection: Int
  package var start: Int
  /// The time after which the caller has certainly stopped waiting.
  package var end: Int = .max
  package var writes: [Write] = []
  package var requestBytes: [UInt8] = []
  package var answerBytes: [UInt8] = []
  /// When the connection lost a segment, was reset, or was used after its end.
  package var troubles: [Int] = []

  package var wire: Wire = .opaque
  package var effect: Effect = .setup
  /// Such as `PUT /notes/:id`, `SET` or `INSERT orders`.
  package var label: String = "connect"
  /// The label of the main call of its transaction. That of a handshake is the call that follows.
  package var subject: String = ""
  /// The names of the commands in a request to Redis, which may be a pipeline.
  package var commands: [String] = []
  /// The same with their keys.
  package var keyedCommands: [String] = []
  /// A better ``label`` and ``subject`` for a call to MySQL. It stays opaque, because the seeds of a suite depend on that.
  package var statement: (label: String, subject: String)?
  /// The table, the key or the path.
  package var resource: String = ""
  /// Such as `HTTP 201` or `UPDATE 1`; empty for an opaque answer.
  package var status: String = ""
  /// How the call failed, in words that can follow "got".
  package var error: String?
  /// The status code of an HTTP answer.
  package var code: Int?
  /// The headers of an HTTP answer in lowercase, a line each.
  package var headers: [UInt8] = []
  /// What the answer says besides its status: a body, values or rows.
  package var body: [UInt8] = []
  /// Whether a transaction is open after the call.
  package var isInTransaction: Bool = false

  // Only suites compute these hashes.

  /// A hash of the request; its length if it is opaque.
  package var request: Int = 0
  /// A hash of the request without its IDs and times.
  package var requestShape: Int = 0
  /// A hash of the answer, without headers that differ each time.
  package var answer: Int = 0
  /// A hash of the answer without its IDs and times; its length if it is opaque.
  package var shape: Int = 0
  /// A hash that the idle rounds of a poll share, but not a round that finds work.
  package var pattern: Int = 0

  /// The `id`s of its data segments.
  package var messages: [Int] { writes.flatMap(\.messages) }
}
