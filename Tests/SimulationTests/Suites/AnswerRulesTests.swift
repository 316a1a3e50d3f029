import Expectations
import TestThreads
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
    reply    quiet   otherContent  fails   -       reportedInOwnWords
    request  quiet   otherStatus   -       fails   reportedInOwnWords
    request  quiet   otherContent  -       errs    unknown
    request  quiet   otherContent  -       none    unknown
    request  quiet   unmatched     -       -       unknown
    crash    quiet   otherContent  fails   fails   reportedInOwnWords
    crash    quiet   otherContent  passes  -       unknown
    part     quiet   otherContent  -       errs    wrongAnswer
    part     quiet   otherContent  -       rejects wrongAnswer
    part     quiet   otherContent  -       differs unknown
    part     quiet   otherStatus   -       errs    unknown
    part     quiet   otherContent  -       passes  unknown
    part     quiet   otherContent  passes  fails   wrongAnswer
    part     quiet   otherContent  fails   fails   reportedInOwnWords
    reply    inside  otherStatus   copes   -       wrongAnswer
    request  inside  same          -       copes   unknown
    reply    inside  otherContent  passes  -       unknown
    reply    client  otherContent  copes   -       unknown
    reply    redone  otherContent  fails   -       unknown
    reply    inside  unmatched     errs    -       reportedInOwnWords
    """

  @Test func theFirstMatchingRuleDecides() throws {
    let answers: [AnswerRules.Answers] = [.same, .unmatched, .otherContent, .otherStatus]
    for line in Self.table.split(separator: "\n") {
      let row = line.split(separator: " ").map(String.init)
      let rules = AnswerRules(
        loss: ["request": .request, "reply": .reply, "part": .partOfReply][row[0]],
        peer: ["inside": .dependency, "client": .unclear][row[1]],
        hasNewError: !["quiet", "redone"].contains(row[1]),
        answers: try require(answers.first { "\($0)" == row[2] }), repeatsWrite: row[1] == "redone",
        answer: .init(code: 200, shape: 0))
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
