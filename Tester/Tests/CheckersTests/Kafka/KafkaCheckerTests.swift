import EddyCheckers
import EddyHistory
import EddyNode
import EddyTiming
import TesterSupport
import Testing

/// Histories that are right, and histories with one thing wrong in them.
@Suite(.threaded) struct KafkaCheckerTests {
  func check(_ build: (inout KafkaScript) -> Void) -> CheckResult {
    KafkaChecker().check(KafkaScript(build).history)
  }

  // MARK: - Right histories

  @Test func whereNothingWasSentNothingCanBeTold() {
    expectEqual(check { _ in }.validity, .unknown)
    let result = nothingSent
    expectEqual(result.validity, .unknown)
    expectEmpty(result.anomalies)
    expectTrue(result.needsMore)
  }

  /// What is read back as something else is missed at its offset, too: the cause comes first.
  @Test func aMessageThatNobodySentComesBeforeWhatItCaused() {
    let result = check {
      $0.send(0, "a", 1, at: 0)
      $0.send(0, "a", 2, at: 1)
      $0.poll(1, "a", (0, 77), (1, 2))
    }
    expectEqual(result.names.first, "unwritten-read")
    expectContains(result.names, "lost-write")
  }

  @Test func unseenMessagesAreCountedOneByOne() {
    let result = manyUnseen
    expectEqual(result.names, ["unseen"])
    expectEqual(result.countsOfAnomalies, [20])
    expectEqual(result.anomalies[0].examples.count, 2)
  }

  @Test func logsReadInOrderAreValid() {
    let result = check {
      $0.assign(1, "a", "b")
      for message in 1...5 {
        $0.send(0, "a", message, at: message - 1)
        $0.send(0, "b", message, at: 10 * message)
      }
      $0.poll(1, "a", (0, 1), (1, 2))
      $0.poll(1, "b", (10, 1), (20, 2), (30, 3), (40, 4), (50, 5))
      $0.poll(1, "a", (2, 3), (3, 4), (4, 5))
    }
    expectEqual(result.validity, .valid)
    expectEmpty(result.anomalies)
    expectEqual(result.detail("error-types"), "[]")
  }

  @Test func offsetsMayHaveGaps() {
    let result = check {
      $0.assign(1, "a")
      $0.send(0, "a", 1, at: 3)
      $0.send(0, "a", 2, at: 7)
      $0.poll(1, "a", (3, 1))
      $0.poll(1, "a", (7, 2))
    }
    expectEqual(result.validity, .valid)
  }

  @Test func anAssignMayStartAnywhere() {
    let result = check {
      for message in 1...4 { $0.send(0, "a", message, at: message) }
      $0.assign(1, "a")
      $0.poll(1, "a", (1, 1), (2, 2), (3, 3), (4, 4))
      $0.assign(1, "b")
      $0.assign(1, "a")
      $0.poll(1, "a", (2, 2), (3, 3))
      $0.assign(1, "b")
      $0.assign(1, "a")
      $0.poll(1, "a", (4, 4))
    }
    expectEqual(result.validity, .valid)
  }

  @Test func whatNobodyKnowsMayBeThereOrNot() {
    let result = check {
      $0.assign(1, "a")
      $0.send(0, "a", 1, .info)
      $0.send(2, "a", 2, .info)
      $0.send(3, "a", 3, at: 2)
      $0.poll(1, "a", (0, 1), (2, 3))
    }
    expectEqual(result.validity, .valid)
    expectEqual(result.detail("info-txn-causes"), #"["net-timeout"]"#)
  }

  @Test func otherClientsMessagesMayComeBetweenATransactionsOwn() {
    let result = check {
      $0.assign(1, "a")
      $0.ok(
        0, "txn", #"[["send","a",1],["send","a",3]]"#, #"[["send","a",[0,1]],["send","a",[2,3]]]"#)
      $0.send(2, "a", 2, at: 1)
      $0.poll(1, "a", (0, 1), (1, 2), (2, 3))
    }
    expectEqual(result.validity, .valid)
    expectEqual(result.detail("error-types"), #"["int-send-skip"]"#)
    expectEqual(result.detail("bad-error-types"), "[]")
  }

  // MARK: - Wrong logs

  @Test func twoSendsAtOneOffsetAreInconsistent() {
    let result = sharedOffset
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["inconsistent-offsets"])
    expectEqual(result.countsOfAnomalies, [1])
    expectEqual(result.anomalies[0].operations, [5, 3])
  }

  @Test func aPollThatContradictsAnotherIsInconsistent() {
    let result = check {
      $0.send(0, "a", 1, .info)
      $0.send(2, "a", 2, .info)
      $0.poll(1, "a", (5, 1))
      $0.poll(3, "a", (5, 2))
    }
    expectEqual(result.names, ["inconsistent-offsets"])
    expectEqual(result.detail("bad-error-types"), #"["inconsistent-offsets"]"#)
  }

  @Test func aMessageAtTwoOffsetsIsDuplicated() {
    let result = duplicate
    expectEqual(result.anomalies.first?.operations, [7, 3])
    expectEqual(result.names.first, "duplicate")
  }

  @Test func aRetryThatIsAppendedAgainIsDuplicated() {
    let result = check {
      $0.send(0, "a", 1, at: 3)
      $0.send(2, "a", 2, at: 4)
      $0.poll(1, "a", (2, 1), (3, 1), (4, 2))
    }
    expectEqual(result.names.first, "duplicate")
  }

  @Test(arguments: [(.info, []), (.fail, ["duplicate"])] as [(Operation.Kind, [String])])
  func aMessageMayBeAtAsManyOffsetsAsItWasSent(outcome: Operation.Kind, names: [String]) {
    let result = check {
      $0.send(0, "a", 7, at: 0)
      $0.poll(1, "a", (0, 7))
      $0.send(2, "a", 7, outcome)
      $0.send(0, "a", 7, at: 2)
      $0.poll(1, "a", (1, 7), (2, 7))
    }
    expectEqual(result.names, names)
  }

  @Test func equalMessagesThatTheOffsetsDoNotTellApartGiveNoVerdict() {
    let retried = check {
      $0.send(0, "a", 7, .info)
      $0.poll(1, "a", (0, 7))
      $0.send(2, "a", 7, at: 0)
    }
    expectEqual(retried.validity, .unknown)
    for client in [0, 2] {
      let shared = check {
        $0.send(0, "a", 7, at: 0)
        $0.send(client, "a", 7, at: 0)
        $0.poll(1, "a", (0, 7))
      }
      expectEqual(shared.validity, .unknown)
    }
    let reordered = check {
      $0.send(0, "a", 7, .info)
      $0.send(0, "a", 8, at: 1)
      $0.send(0, "a", 7, at: 0)
      $0.poll(1, "a", (0, 7), (1, 8))
    }
    expectEqual(reordered.validity, .unknown)
    let withoutOffsets = check {
      $0.send(0, "a", 7, at: 0)
      $0.send(0, "a", 7, at: 1)
      $0.ok(1, "poll", #"[["poll"]]"#, #"[["poll",{"a":[7,7]}]]"#)
    }
    expectEqual(withoutOffsets.validity, .unknown)
  }

  @Test func equalMessagesDoNotHideCertainAnomalies() {
    let shared = check {
      $0.send(0, "a", 7, at: 0)
      $0.send(2, "a", 7, at: 0)
      $0.send(4, "a", 8, at: 0)
      $0.poll(1, "a", (0, 8))
    }
    expectEqual(shared.names, ["inconsistent-offsets", "lost-write", "unseen"])
    let early = check {
      $0.send(0, "a", 7, at: 0)
      $0.poll(1, "a", (0, 7), (1, 7))
      $0.send(0, "a", 7, at: 1)
    }
    expectEqual(early.names, ["G1c-realtime"])
    for (polled, name) in [("[1,8]", "lost-write"), ("[1,8],[0,7]", "int-nonmonotonic-poll")] {
      let retried = check {
        $0.send(0, "a", 7, .info)
        $0.send(2, "a", 7, at: 0)
        $0.send(2, "a", 8, at: 1)
        $0.ok(1, "poll", #"[["poll"]]"#, #"[["poll",{"a":[\#(polled)]}]]"#)
      }
      expectEqual(retried.names.first, name)
    }
  }

  @Test(
    arguments: [(true, "7", .valid), (true, "7,7", .invalid), (false, "7,7", .unknown)]
      as [(Bool, String, Validity)])
  func aPollWithoutOffsetsNeedsThoseOfTheSends(isAcknowledged: Bool, polled: String, validity: Validity) {
    let result = check {
      if isAcknowledged { $0.send(0, "a", 7, at: 0) } else { $0.send(0, "a", 7, .info) }
      $0.ok(1, "poll", #"[["poll"]]"#, #"[["poll",{"a":[\#(polled)]}]]"#)
    }
    expectEqual(result.validity, validity)
  }

  @Test func aNegativeOffsetOfAnEqualMessageIsUnknown() {
    let result = check {
      $0.send(0, "a", 7, at: 0)
      $0.send(0, "a", 7, at: -1)
      $0.poll(1, "a", (0, 7), (1, 7))
    }
    expectEqual(result.validity, .valid)
  }

  @Test func aLostMessageIsNotHiddenByAnEqualOne() {
    let result = check {
      $0.send(0, "a", 7, at: 0)
      $0.send(0, "a", 7, at: 1)
      $0.poll(1, "a", (1, 7))
    }
    expectEqual(result.names.first, "lost-write")
  }

  @Test func whatIsNeverPolledThoughALaterMessageIsWasLost() {
    let result = lostWrite
    expectEqual(result.names, ["lost-write", "unseen"])
    expectEqual(result.countsOfAnomalies, [1, 1])
    expectEqual(result.operationsOfExamples, [[7, 3, 1], [7, 3, 1]])
  }

  @Test func messagesLostInTheMiddleAreAllCounted() {
    let result = check {
      for message in 1...6 { $0.send(0, "a", message, at: message) }
      $0.assign(1, "a")
      $0.poll(1, "a", (1, 1), (2, 2))
      $0.poll(1, "a", (5, 5), (6, 6))
    }
    expectEqual(result.names, ["lost-write", "poll-skip", "unseen"])
    expectEqual(result.details["lost-write"]?["count"], 2)
  }

  @Test func messagesBeyondThoseReadAreNotLostButUnseen() {
    let result = unseenTail
    expectEqual(result.validity, .invalid)
    expectEqual(result.names, ["unseen"])
    expectEqual(result.detail("unseen"), #"{"unseen":{"a":1,"b":1},"messages":{"a":[2],"b":[1]}}"#)
    expectEqual(result.countsOfAnomalies, [2])
    expectEqual(result.operationsOfExamples, [[9, 3], [5]])
  }

  // MARK: - Wrong reads

  @Test func aMessageWhoseSendFailedMustNotBePolled() {
    let result = abortedRead
    expectEqual(result.names, ["G1a"])
    expectEqual(result.operationsOfExamples, [[5, 1]])
  }

  @Test func everyAbortedMessageIsReportedOnce() {
    let result = check {
      $0.send(0, "a", 1, .fail)
      $0.send(0, "b", 1, .fail)
      for process in 1...3 { $0.poll(process, "a", (0, 1)) }
      $0.poll(4, "b", (0, 1))
    }
    expectEqual(result.names, ["G1a"])
    expectEqual(result.details["G1a"]?["count"], 2)
  }

  @Test func aMessageThatNobodySentMustNotBePolled() {
    let result = unwrittenRead
    expectEqual(result.names, ["unwritten-read"])
    expectEqual(result.operationsOfExamples, [[1]])
  }

  @Test func aMessageOfAnotherKeyMustNotBePolled() {
    let result = check {
      $0.send(0, "b", 1, at: 0)
      $0.poll(1, "a", (0, 1))
      $0.poll(1, "b", (0, 1))
    }
    expectEqual(result.names, ["unwritten-read"])
  }

  @Test func aMessageMustNotBePolledBeforeItIsSent() {
    let result = prematureRead
    expectEqual(result.names, ["G1c-realtime"])
    expectEqual(result.operationsOfExamples, [[1, 3]])
  }

  @Test func aClientMustNotPollItsOwnMessageBeforeItSendsIt() {
    let result = check {
      $0.poll(0, "a", (0, 1))
      $0.send(0, "a", 1, .info)
    }
    expectEqual(result.names, ["G1c-realtime"])
  }

  @Test(arguments: [
    #"[["send","a",[0,1]],["poll",{"a":[[0,1]]}]]"#, #"[["poll",{"b":[],"a":[[0,1]]}],["send","a",[0,1]]]"#,
  ])
  func aTransactionMustNotPollItsOwnMessage(result: String) {
    let argument =
      result.hasPrefix(#"[["send""#) ? #"[["send","a",1],["poll"]]"# : #"[["poll"],["send","a",1]]"#
    let result = check { $0.ok(0, "txn", argument, result) }
    expectEqual(result.names, ["precommitted-read"])
  }

  // MARK: - Lag and size

  /// A reader of history files may meet any offset.
  @Test func theHighestOffsetThereIsHasNoLag() {
    let result = KafkaChecker().check(
      KafkaScript {
        $0.send(0, "a", 1, at: .max)
        $0.assign(1, "a")
        $0.poll(1, "a", (.max, 1))
      }.history)
    expectContains(result.detail("worst-realtime-lag"), #""lag":0"#)
  }

  @Test func lagIsTheAgeOfTheFirstMessageMissed() {
    let result = check {
      $0.assign(1, "a")
      $0.send(0, "a", 1, at: 0)
      $0.poll(1, "a", (0, 1))
      $0.send(0, "a", 2, at: 1)
      for _ in 0..<10 { $0.poll(1, "b") }
      $0.poll(1, "a", (1, 2))
    }
    // Known at 8 ms, missed by the poll invoked at 27 ms.
    expectEqual(result.detail("worst-realtime-lag"), #"{"time":0.027,"lag":0.019,"key":"a","process":1}"#)
  }

  @Test func everySayingCanBeCheckedAgainstTheHistory() {
    let script = KafkaScript {
      for message in 1...40 { $0.send(0, "a", message, at: message / 2) }
      $0.poll(1, "a", (9, 18), (3, 7), (30, 1))
    }
    let result = KafkaChecker().check(script.history)
    expectEqual(result.validity, .invalid)
    for anomaly in result.anomalies {
      expectEach(anomaly.operations) { script.history.indices.contains($0) }
      expectEqual(anomaly.explanation.last, ".")
    }
  }
}
