import EddyNode
import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

/// Transactions in labels.
@Suite(.threaded) struct StepsTests {
  @Test(arguments: [
    (#"[ ["append", 3, 12], ["r", 3, [10, null]], ["r", 4, null] ]"#, "append 3 12, r 3 [10,null], r 4"),
    (#"[["send","a ], \"\\",[0,{"x":"\u0061"}]],["poll"]]"#, #"send "a ], \"\\" [0,{"x":"\u0061"}], poll"#),
    ("[[1,2]]", nil), (#"[["read",1]]"#, nil), (#""[[\"r\"""#, nil), ("[]", nil),
  ])
  func stepsLoseTheirBrackets(json: String, steps: String?) { expectEqual(json.json.steps, steps) }
}
