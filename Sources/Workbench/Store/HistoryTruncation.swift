import EddyHistory
import EddyWire

extension History {
  /// The gap of a stored history that has fewer operations or outcomes than the stored results count.
  ///
  /// A file that is cut between two lines looks complete, so only the results can show the loss.
  func truncation(comparedWith results: JSONValue) -> Evidence.Item? {
    func stored(_ name: String) -> Int { results["stats"]?[name]?.integer ?? 0 }
    var (invoked, succeeded, failed) = (0, 0, 0)
    for index in indices {
      let entry = outline(of: index)
      guard entry.isClient else { continue }
      switch entry.kind {
      case .invoke: invoked += 1
      case .ok: succeeded += 1
      case .fail: failed += 1
      case .info: break
      }
    }
    let counts = [
      (invoked, stored("count"), "operation"), (succeeded, stored("ok-count"), "successful operation"),
      (failed, stored("fail-count"), "failed operation"),
    ]
    guard let (found, expected, noun) = counts.first(where: { $0.0 < $0.1 }) else { return nil }
    return Evidence.Item(
      .input, "stored history", count: 0, need: .everyRun,
      gap: "The run's history is truncated: it has \(found.counted(noun)), but the run's results count "
        + "\(expected.grouped). Copy the run again, or pass the history file to check only these operations.")
  }
}
