import EddyCheckers
import EddyHistory
import EddyLinearizability
import TesterSupport
import Testing

/// The wording of the linearizability checkers. `make transcripts` updates the golden files.
@Suite(.threaded) struct RegisterTranscriptTests {
  @Test func registerTranscript() throws {
    var transcript = ProofTranscript()
    transcript.add("A stale read", RegisterCases.staleRead)
    transcript.add("A read of null after a write", RegisterCases.staleNull)
    transcript.add("A missing key after a write", RegisterCases.missingKey)
    transcript.add("A read that is older than an earlier read", RegisterCases.readOlderThanEarlierRead)
    transcript.add("A lost update", RegisterCases.lostUpdate)
    transcript.add("Values that were never written", RegisterCases.unwrittenValues)
    transcript.add("A read of a failed write", RegisterCases.failedWrite)
    transcript.add("A failed write of an old value", RegisterCases.failedWriteOfOldValue)
    transcript.add("An indefinite write that takes effect twice", RegisterCases.indefiniteWriteSeenTwice)
    transcript.add("An indefinite compare-and-set", RegisterCases.indefiniteCompareAndSet(after: 3))
    transcript.add("A register without a key", RegisterCases.singleRegister)
    transcript.add("Too many states", RegisterCases.manyStates(limit: 10))
    transcript.add("An unwritten value among too many states", RegisterCases.unwrittenValueAmongManyStates)
    let golden = try GoldenFile.text(of: "register", now: transcript.text)
    expectEqual(transcript.text, golden)
  }

  @Test func stringTranscript() throws {
    var transcript = ProofTranscript()
    for bug in StringCases.bugs { transcript.add(bug.title, StringChecker().check(History(bug.spans))) }
    transcript.add("A search that takes too long", StringCases.searchTooLong)
    let golden = try GoldenFile.text(of: "string", now: transcript.text)
    expectEqual(transcript.text, golden)
  }
}
