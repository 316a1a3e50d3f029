/// The mistake behind a failure, as the state lines show it.
struct RaftCause {
  let sentence: String
  /// A question that points at the code.
  let question: String
  /// The indices of the changes that show it.
  let lines: [Int]
}
