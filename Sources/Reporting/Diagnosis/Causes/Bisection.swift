/// A small set of faults, or of conditions, that is enough for a failure.
///
/// The shortest prefix of the candidates that fails ends with a deciding one. That one stays, and the search goes on
/// among those before it. Cutting off later faults leaves the run before the cut unchanged, so the first round also
/// works for faults that depend on what the programs do. It takes O(k log n) reruns to find k among n.
struct Bisection {
  /// Latest first. Each made the difference between a rerun that fails and one that does not.
  private(set) var deciding: [Int] = []
  /// The candidates that no rerun has cleared. The failure occurs with these and ``deciding``.
  private(set) var undecided: [Int]

  /// The failure must occur with all candidates, and not without them.
  ///
  /// - Parameters:
  ///   - favorites: Candidates that are first tried alone.
  ///   - fails: Whether the failure occurs with only these candidates; nil if that is not known.
  init(_ candidates: [Int], favorites: [Int] = [], fails: ([Int]) -> Bool?) {
    undecided = candidates
    for favorite in favorites where undecided.count > 1 {
      if fails([favorite]) == true { undecided = [favorite] }
    }
    // The length of the longest prefix that is known to pass; -1 if there is none.
    var passing = 0
    while !undecided.isEmpty {
      while undecided.count - passing > 1 {
        let middle = (passing + undecided.count + 1) / 2
        let prefix = Array(undecided.prefix(middle))
        guard let isFailing = fails(prefix + deciding) else { return }
        if isFailing { undecided = prefix } else { passing = middle }
      }
      guard let last = undecided.popLast() else { return }
      deciding.append(last)
      if undecided.isEmpty { return }
      let isEnough = fails(deciding)
      if isEnough == true { undecided = [] }
      passing = isEnough == nil ? -1 : 0
    }
  }
}
