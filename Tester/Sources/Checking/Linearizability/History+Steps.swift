import EddyHistory
import EddyTiming
import EddyVerdicts

extension History {
  /// An operation of a proof in a sentence, with its relation in time to those before it. Operations are given by the
  /// indices of their entries; the completion is ``RegisterOperation/never`` if the outcome is unknown.
  ///
  /// - Parameter deed: What follows the article, such as "write set the value to 2".
  func step(
    _ deed: String, _ operation: (invocation: Int32, completion: Int32),
    after earlier: [(invocation: Int32, completion: Int32)]
  ) -> String {
    let ends = earlier.map(\.completion).filter { $0 != RegisterOperation.never }
    let running = ends.filter { $0 > operation.invocation }.map { "operation \($0)" }
    let relation =
      !running.isEmpty
      ? "Concurrently with \(running.enumerated(limit: .max)), a" : ends.isEmpty ? "A" : "Then a"
    let start = self[Int(operation.invocation)].time.seconds
    guard operation.completion != RegisterOperation.never else {
      return
        "\(relation) \(deed) (operation \(operation.invocation)\(hasTimes ? ", invoked at \(start)" : "")). "
        + "It may take effect at any later time, but at most once."
    }
    let end = self[Int(operation.completion)].time.seconds
    let times = !hasTimes ? "" : start == end ? ", at \(end)" : ", from \(start) to \(end)"
    return "\(relation) \(deed) (operation \(operation.completion)\(times))."
  }
}
