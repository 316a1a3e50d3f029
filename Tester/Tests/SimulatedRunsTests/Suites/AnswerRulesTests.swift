import TesterSupport
import Testing

@testable import EddyRunner

@Suite(.threaded) struct AnswerRulesTests {
  /// What was lost, what the suite saw, and how the twins of request and reply end. A twin with `-` must not be run.
  private static let table = """
    request  error   otherStatus   -       -       reportedByError
    request  error   same          -       passes  unknown
    request  error   same          -       copes   reportedByError
    reply    error   otherContent  errs    -       reportedByError
    crash    error   same          -       -       reportedByError
    request  quiet   same          -       -       wrongAnswer
    crash    quiet   same          -       -       wrongAnswer
    reply    quiet   otherContent  passes  -       wrongAnswer
    reply    quiet   otherStatus   passes  -       unknown
    request  quiet   otherContent  -       passes  unknown
    reply    quiet   otherContent  fails   -       unknown
    reply    names   otherContent  fails   -       reportedInOwnWords
    request  names   otherStatus   -       fails   reportedInOwnWords
    request  names   otherContent  -       errs    unknown
    request  names   otherContent  -       none    unknown
    request  later   same          -       -       unknown
    reply    later   same          passes  -       wrongAnswer
    request  quiet   unmatched     -       -       unknown
    crash    names   otherContent  fails   fails   reportedInOwnWords
    crash    quiet   otherContent  passes  -       unknown
    part     quiet   otherContent  -       errs    wrongAnswer
    part     quiet   otherContent  -       rejects wrongAnswer
    part     quiet   otherContent  -       differs unknown
    part     quiet   otherStatus   -       errs    unknown
    part     quiet   otherContent  -       passes  unknown
    part     quiet   otherContent  passes  fails   wrongAnswer
    part     names   otherContent  fails   fails   reportedInOwnWords
    reply    inside  otherStatus   copes   -       wrongAnswer
    request  inside  same          -       copes   unknown
    reply    inside  otherContent  passes  -       unknown
    reply    client  otherContent  copes   -       unknown
    reply    inside  unmatched     errs    -       unknown
    """

  @Test func theFirstMatchingRuleDecides() throws {
    let answers: [AnswerRules.Answers] = [.same, .unmatched, .otherContent, .otherStatus]
    for line in Self.table.split(separator: "\n") {
      let row = line.split(separator: " ").map(String.init)
      let rules = AnswerRules(
        loss: ["request": .request, "reply": .reply, "part": .partOfReply][row[0]],
        peer: ["inside": .dependency, "client": .unclear][row[1]],
        hasNewError: !["quiet", "names", "later"].contains(row[1]),
        answers: try require(answers.first { "\($0)" == row[2] }),
        answer: .init(code: 200, shape: 0), namesError: row[1] == "names", isDeferred: row[1] == "later")
      let decision = rules.decide { loss in
        let end = row[loss == .request ? 3 : 4]
        expectNotEqual(end, "-", "\(line)")
        guard end != "none" else { return nil }
        return .init(
          hasPassed: end == "passes" || end == "copes", hasErrors: end == "errs" || end == "copes",
          hasRetried: end == "copes",
          answer: .init(code: end == "rejects" ? 424 : 200, shape: end == "differs" ? 1 : 0))
      }
      expectEqual(String("\(decision)".prefix { $0 != "(" }), row[5], "\(line)")
    }
  }
}
