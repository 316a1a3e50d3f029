import EddyHistory
import EddyTraffic
import EddyVerdicts

extension Recording {
  /// Who was waiting for what at a failure, and the `id`s of the requests that the sentences name.
  func waits(at failure: RecordMark?) -> (sentences: [String], messages: [Int]) {
    guard let failure else { return ([], []) }
    let waits: [Wait] = testRecord.waits(at: failure.time, node: failure.node, command: failure.command) ?? []
    let requests: [(label: String?, message: Int)?] = waits.map {
      $0.lastRequest(in: messages, until: failure.time)
    }
    return (
      zip(waits, requests).flatMap { $0.sentences(nodes: nodes, request: $1) },
      requests.compactMap { $0?.message }
    )
  }
}
