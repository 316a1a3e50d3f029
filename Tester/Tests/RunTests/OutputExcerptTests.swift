import EddyHistory
import EddyRun
import EddyTiming
import TesterSupport
import Testing

@Suite(.threaded) struct OutputExcerptTests {
  private let steps = (0..<15).map { "step \($0)" }

  private func excerpt(_ lines: [String]) -> [String] {
    var excerpt = OutputExcerpt()
    for line in lines { excerpt.take(line, at: .zero) }
    return excerpt.lines(after: .exited(code: 1), at: .zero)
  }

  @Test(arguments: [8, 9, 15]) func aTracebackKeepsItsInnermostFrame(laterLines: Int) {
    let outer = ["Traceback (most recent call last):", #"  File "t.py", line 9, in <module>"#, "    main()"]
    let inner = [#"  File "t.py", line 3, in main"#, #"    {}["k"]"#, "    ~~^^^^^", "KeyError: 'k'"]
    #expect(excerpt(outer + inner + steps.prefix(laterLines)).starts(with: inner))
  }

  @Test func aCaughtExceptionLendsNoFrameToALaterPanic() {
    let caught = ["Traceback (most recent call last):", #"  File "t.py", line 3, in f"#, "OSError: again"]
    expectEqual(excerpt(caught + ["panic: nil"] + steps).first, "panic: nil")
  }

  @Test func aDataRaceIsQuotedFromItsFirstLine() {
    let race = ["WARNING: ThreadSanitizer: data race (pid=2)", "  Write of size 4 by thread T1:"]
    #expect(excerpt(["started"] + race + steps).starts(with: race))
  }

  @Test func theShadowBytesOfAddressSanitizerAreLeftOut() {
    let report = [
      "==2==ERROR: AddressSanitizer: heap-use-after-free", "freed by thread T0 here:", "SUMMARY: a.c:4",
    ]
    let shadow =
      ["Shadow bytes around the buggy address:", "  0x0c04: fa fa", "=>0x0c05:[fd]fa", "Shadow byte legend:"]
      + steps.map { "  \($0)" }
    expectEqual(excerpt(report + shadow + ["==2==ABORTING"]), report + ["==2==ABORTING"])
  }
}
