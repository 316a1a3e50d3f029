import TesterSupport
import Testing

@testable import EddyDiagnosis
@testable import EddyReport

@Suite(.threaded) struct ReferenceTextTests {
  @Test func namesWithNumbersBecomeLinks() {
    let parts = ReferenceText("lost (operation 17): message 4 and fault 0, operations 3, message x.").parts
    expectEqual(parts.filter { $0.target != nil }.map(\.target), ["#op-17", "#m-4", "#fault-0"])
    expectEqual(
      parts.map(\.text).joined(), "lost (operation 17): message 4 and fault 0, operations 3, message x.")
  }

  @Test func aValueNamesNothing() {
    let text = #"returned "message 4, \" operation 5", not "fault 1… (operation 6), nor " (message 7)"#
    expectEqual(ReferenceText(text).parts.compactMap(\.target), ["#op-6", "#m-7"])
    expectEqual(ReferenceText(text).parts.map(\.text).joined(), text)
  }

  @Test(arguments: ["", "operation", "operation ", "message 1", "<b>fault 2</b>", "e\u{301}message 3"])
  func theTextStaysTheSame(text: String) {
    expectEqual(ReferenceText(text).parts.map(\.text).joined(), text)
  }

  @Test func aRecordLinksToTheExitOfAService() {
    let parts = ReferenceText("record 1: sh finished (record 2), sh finished (exit 3)").parts
    expectEqual(parts.compactMap(\.target), ["#exit-2", "#exit-3"])
  }
}
