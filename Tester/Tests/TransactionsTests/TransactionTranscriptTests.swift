import EddyCheckers
import TesterSupport
import Testing

/// The wording of the transaction checkers. `make transcripts` updates the golden files.
@Suite(.threaded) struct TransactionTranscriptTests {
  @Test func listAppendTranscript() throws {
    var transcript = ProofTranscript()
    transcript.add("Write skew", ListAppendCases.writeSkew)
    transcript.add("Interleaved appends", ListAppendCases.interleavedAppends)
    transcript.add("A chain of appends", ListAppendCases.chainOfAppends)
    for model in [ConsistencyModel.strictSerializable, .strongReadUncommitted] {
      transcript.add("A lost append under \(model.rawValue)", ListAppendCases.lostAppend(model))
    }
    transcript.add("A lost append and an internal read", ListAppendCases.lostAppendAndInternalRead)
    transcript.add("A lost append and an incompatible order", ListAppendCases.lostAppendAndIncompatibleOrder)
    transcript.add("A lost append and a write cycle", ListAppendCases.lostAppendAndWriteCycle)
    transcript.add("A stale read, with a concurrent fresh read", ListAppendCases.staleRead(later: 0...9))
    transcript.add("A stale read, then a fresh read", ListAppendCases.staleRead(later: 8...9))
    transcript.add("An append that is missing but may not be lost", ListAppendCases.missingAppend)
    for (number, transactions) in ListAppendCases.garbageReads.enumerated() {
      transcript.add("Garbage read \(number + 1)", checkLists([.readUncommitted], transactions))
    }
    for (number, transactions) in ListAppendCases.unreadAppends.enumerated() {
      transcript.add("Unread appends \(number + 1)", checkLists([.snapshotIsolation], transactions))
    }
    transcript.add("A proof with two cases", checkLists([.snapshotIsolation], ListAppendCases.twoCases))
    transcript.add("A read that returns a number", ListAppendCases.read(returning: "2"))
    transcript.add("No dependencies", ListAppendCases.noDependencies)
    transcript.add("An element that is appended twice", ListAppendCases.elementAppendedTwice)
    let golden = try GoldenFile.text(of: "list-append", now: transcript.text)
    expectEqual(transcript.text, golden)
  }

  @Test func rwRegisterTranscript() throws {
    var transcript = ProofTranscript()
    transcript.add("Interleaved writes", RWRegisterCases.interleavedWrites)
    transcript.add("A nonrepeatable read", RWRegisterCases.nonrepeatableRead)
    transcript.add("A write that vanishes", RWRegisterCases.vanishingWrite)
    transcript.add("A transaction with an unknown outcome", RWRegisterCases.unknownOutcome)
    transcript.add("Read skew", RWRegisterCases.readSkew)
    transcript.add("A stale read", RWRegisterCases.staleRead)
    let golden = try GoldenFile.text(of: "rw-register", now: transcript.text)
    expectEqual(transcript.text, golden)
  }
}
