import EddyCheckers
import EddyHistory
import TesterSupport
import Testing

/// The wording of explanations. The tests in the directory `Kafka` assert the anomalies of the same histories.
extension KafkaCheckerTests {
  var nothingSent: CheckResult {
    check {
      $0.assign(1, "a")
      $0.poll(1, "a")
    }
  }

  var manyUnseen: CheckResult {
    check {
      for message in 1...20 { $0.send(0, message % 2 == 0 ? "a" : "b", message, at: message) }
    }
  }

  var sharedOffset: CheckResult {
    check {
      $0.assign(1, "a")
      $0.send(0, "a", 1, at: 0)
      $0.send(2, "a", 2, at: 0)
      $0.poll(1, "a", (0, 1))
      $0.poll(3, "a", (0, 2))
    }
  }

  var duplicate: CheckResult {
    check {
      $0.assign(1, "a")
      $0.send(0, "a", 1, at: 0)
      $0.poll(1, "a", (0, 1))
      $0.poll(1, "a", (1, 1))
    }
  }

  var lostWrite: CheckResult {
    check {
      $0.assign(1, "a")
      $0.send(0, "a", 1, at: 0)
      $0.send(0, "a", 2, at: 1)
      $0.poll(1, "a", (1, 2))
    }
  }

  var unseenTail: CheckResult {
    check {
      $0.send(0, "a", 1, at: 0)
      $0.send(0, "a", 2, at: 1)
      $0.send(0, "b", 1, at: 0)
      $0.assign(1, "a")
      $0.poll(1, "a", (0, 1))
    }
  }

  var abortedRead: CheckResult {
    check {
      $0.send(0, "a", 1, .fail)
      $0.send(0, "a", 2, at: 1)
      $0.poll(1, "a", (0, 1), (1, 2))
    }
  }

  var unwrittenRead: CheckResult {
    check { $0.poll(1, "a", (0, 1)) }
  }

  var prematureRead: CheckResult {
    check {
      $0.poll(1, "a", (0, 1))
      $0.send(0, "a", 1, at: 0)
    }
  }

  var pollSkip: CheckResult {
    check {
      for message in 1...4 { $0.send(0, "a", message, at: message) }
      $0.assign(1, "a")
      $0.poll(1, "a", (1, 1))
      $0.poll(1, "a", (4, 4))
      $0.poll(2, "a", (1, 1), (2, 2), (3, 3), (4, 4))
    }
  }

  var pollGoesBack: CheckResult {
    check {
      for message in 1...3 { $0.send(0, "a", message, at: message) }
      $0.assign(1, "a")
      $0.poll(1, "a", (1, 1), (2, 2), (3, 3))
      $0.poll(1, "a", (2, 2), (3, 3))
    }
  }

  var skipWithinPoll: CheckResult {
    check {
      for message in 1...3 { $0.send(0, "a", message, at: message) }
      $0.poll(1, "a", (1, 1), (3, 3))
      $0.poll(2, "a", (1, 1), (2, 2), (3, 3))
    }
  }

  var pollOutOfOrder: CheckResult {
    check {
      for message in 1...2 { $0.send(0, "a", message, at: message) }
      $0.poll(1, "a", (2, 2), (1, 1))
    }
  }

  var sendsOutOfOrder: CheckResult {
    check {
      $0.send(0, "a", 1, at: 5)
      $0.send(0, "a", 2, at: 3)
      $0.poll(1, "a", (3, 2), (5, 1))
    }
  }

  @Test func explanationsMatchTheTranscript() throws {
    var wording = TitledExplanations()
    wording.add("Nothing is sent", nothingSent)
    wording.add("Nothing is polled", manyUnseen)
    wording.add("Two records at one offset", sharedOffset)
    wording.add("A record at two offsets", duplicate)
    wording.add("A lost write", lostWrite)
    wording.add("The last records are never polled", unseenTail)
    wording.add("A record of a failed send is polled", abortedRead)
    wording.add("A record that no client sent is polled", unwrittenRead)
    wording.add("A record is polled before it is sent", prematureRead)
    wording.add("Records are skipped between polls", pollSkip)
    wording.add("A poll goes back", pollGoesBack)
    wording.add("A record is skipped within a poll", skipWithinPoll)
    wording.add("A poll is out of order", pollOutOfOrder)
    wording.add("Sends are stored out of order", sendsOutOfOrder)
    wording.add("A record comes back as a string", KafkaExplanationTests.recordAsString)
    let expected = try GoldenFile.text(of: "kafka", now: wording.text)
    expectEqual(wording.text, expected)
  }
}
