/// What one side wrote on a connection that it had opened, and what came back before it wrote again.
///
/// Times are nanoseconds on the history's clock.
struct SuiteCall: Sendable {
  enum Wire: String, Sendable { case http, redis, postgreSQL, opaque }

  enum Effect: String, Sendable {
    /// A handshake, a ping, or the beginning of a transaction.
    case setup
    case read
    /// A change in a transaction that is still open.
    case tentative
    /// A lasting change, or a call that may be one.
    case change
  }

  /// Segments in one direction that belong together.
  struct Write: Sendable {
    let isRequest: Bool
    var messages: [Int]
    /// When the last segment was sent.
    var time: Int
  }

  let caller: String
  let callee: String
  var start: Int
  /// The time after which the caller has certainly stopped waiting.
  var end: Int = .max
  var writes: [Write] = []

  var wire: Wire = .opaque
  var effect: Effect = .setup
  /// Such as `PUT /notes/:id`, `SET` or `INSERT orders`.
  var label: String = "connect"
  /// The label of the main call of its transaction. That of a handshake is the call that follows.
  var subject: String = ""
  /// The table, the key or the path.
  var resource: String = ""
  /// Such as `HTTP 201` or `UPDATE 1`; empty for an opaque answer.
  var status: String = ""
  /// The headers of an HTTP answer that do not differ each time, a line each.
  var headers: [UInt8] = []
  /// What the answer says besides its status: a body, values or rows.
  var body: [UInt8] = []
  /// How the call failed, in words that can follow "got".
  var error: String?

  /// A hash of the request; its length if it is opaque.
  var request: Int = 0
  /// A hash of the answer, without headers that differ each time.
  var answer: Int = 0
  /// A hash of the answer without its IDs and times; its length if it is opaque.
  var shape: Int = 0
  /// A hash that the idle rounds of a poll share, but not a round that finds work.
  var pattern: Int = 0

  var link: String { "\(caller)>\(callee)" }
  var kind: String { "\(link) \(label)" }
  /// The kind, with the error if there is one.
  var result: String { "\(kind) \(error ?? "")" }
  var messages: [Int] { writes.flatMap(\.messages) }

  func isOpen(at time: Int) -> Bool { start <= time && time <= end }
}
