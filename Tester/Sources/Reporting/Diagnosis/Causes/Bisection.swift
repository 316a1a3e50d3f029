/// A small set of faults, or of conditions, that is enough for a failure.
///
/// The shortest prefix of the candidates that fails ends with a deciding one. Cutting off later faults leaves the run before
/// the cut unchanged. That candidate stays, and the search goes on among those before it.
/// It takes O(k log n) reruns to find k among n.
struct Bisection {
  /// Whether the failure occurs with only some candidates; nil if that is not known. `next` are the questions that may follow.
  typealias Test = (_ kept: [Int], _ next: [[Int]]) -> Bool?

  /// Latest first. Each made the difference between a rerun that fails and one that does not.
  private(set) var deciding: [Int] = []
  /// The candidates that no rerun has cleared. The failure occurs with these and ``deciding``.
  private(set) var undecided: [Int]

  /// Finds the last candidate of the shortest failing prefix.
  ///
  /// - Parameters:
  ///   - candidates: The failure must occur with all of them.
  ///   - passing: The length of a prefix with which it does not occur.
  ///   - favorite: The candidate around which to cut first.
  ///   - startsEarly: Whether to try short prefixes before halving. They fail if many candidates can trigger the bug.
  init(_ candidates: [Int], passing: Int = 0, favorite: Int? = nil, startsEarly: Bool = false, fails: Test) {
    undecided = candidates
    var cuts: [Int] = favorite.flatMap(candidates.firstIndex).map { [$0 + 1, $0] } ?? []
    var length: Int = candidates.count
    while startsEarly, length >= 4 {
      length = Int(Double(length).squareRoot())
      cuts.append(length)
    }
    _ = decideNext(passing: passing, cuts: cuts, fails: fails)
  }

  /// Clears or adds the earlier candidates.
  ///
  /// - Parameter likely: The candidates to try first, if the deciding one is not enough.
  mutating func minimize(likely: [Int] = [], fails: Test) {
    while !deciding.isEmpty, !undecided.isEmpty {
      let hasGuess: Bool = deciding.count == 1 && !likely.isEmpty && likely != undecided
      let isEnough: Bool? = fails(deciding, hasGuess ? [likely + deciding] : [])
      if isEnough == true {
        undecided = []
      } else if isEnough == false, hasGuess, fails(likely + deciding, []) == true {
        undecided = likely
      }
      guard decideNext(passing: isEnough == nil ? -1 : 0, fails: fails) else { return }
    }
  }

  /// Returns whether it has found another deciding candidate.
  private mutating func decideNext(passing known: Int, cuts: [Int] = [], fails: Test) -> Bool {
    var passing: Int = known
    func cut(between low: Int, _ high: Int) -> Int? {
      high - low > 1 ? cuts.first { low < $0 && $0 < high } ?? (low + high + 1) / 2 : nil
    }
    while let length = cut(between: passing, undecided.count) {
      let lengths: [Int?] = [length, cut(between: passing, length), cut(between: length, undecided.count)]
      let sets: [[Int]] = lengths.compactMap(\.self).map { Array(undecided.prefix($0)) + deciding }
      guard let isFailing = fails(sets[0], Array(sets.dropFirst())) else { return false }
      if isFailing { undecided.removeLast(undecided.count - length) } else { passing = length }
    }
    guard let last = undecided.popLast() else { return false }
    deciding.append(last)
    return true
  }
}
