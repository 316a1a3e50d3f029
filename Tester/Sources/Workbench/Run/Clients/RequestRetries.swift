import EddyWire

/// Where a client sends a request again: `--retry-node`.
package enum RetryNode: String, CaseIterable, Sendable {
  case next, same
}

/// The state of `--client-retries`: each worker's current request, which the worker sends again after a timeout.
struct RequestRetries {
  private struct Current {
    var request: Request
    var sequence: Int
    var retries = 0
  }

  private static let limit = 2

  /// By worker. A worker keeps its `client` when its process is replaced, so that the nodes' session tables stay small.
  private var requests: [Int: Current] = [:]

  /// Returns a new request with the fields `client` and `seq`.
  mutating func begin(_ request: Request, on worker: Int) -> Request {
    let sequence = (requests[worker]?.sequence ?? 0) + 1
    let numbered = Request(request.type) {
      request.fields(&$0)
      $0.field("client", "w\(worker)")
      $0.field("seq", sequence)
    }
    requests[worker] = Current(request: numbered, sequence: sequence)
    return numbered
  }

  /// Returns the request to send again; nil if the worker gives up.
  mutating func retry(on worker: Int) -> Request? {
    guard count(of: worker) < Self.limit else { return nil }
    requests[worker]?.retries += 1
    return requests[worker]?.request
  }

  mutating func end(on worker: Int) { requests[worker]?.retries = 0 }

  /// How often a worker has retried its current request.
  func count(of worker: Int) -> Int { requests[worker]?.retries ?? 0 }

  /// Whether an earlier attempt may take effect despite an error. Only the result of the execution rules that out.
  func leavesOpen(_ error: RPCError, on worker: Int) -> Bool {
    count(of: worker) > 0
      && ![RPCError.Code.keyDoesNotExist, RPCError.Code.preconditionFailed].contains(error.code)
  }
}
