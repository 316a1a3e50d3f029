import EddyApplicationCheckers
import EddyHistory
import EddyTiming
import EddyVerdicts

/// Histories that both the asserting tests and the golden files use.
enum Cases {
  static var lostTransfer: CheckResult {
    BankChecker().check { op in
      op(0, "read", returns: #"{"a":50,"b":50}"#)
      op(0, "transfer", #"{"from":"a","to":"b","amount":7}"#)
      op(0, "transfer", #"{"from":"b","to":"a","amount":2}"#)
      op(1, "transfer", #"{"from":"b","to":"a","amount":20}"#, .info)
      op(0, "read", returns: #"{"a":52,"b":48}"#, isFinal: true)
    }
  }

  static var noInitialRead: [Op] {
    let script = Script { op in
      op(0, "transfer", "[0,1,5]")
      op(0, "read", returns: "[40,59]")
    }
    return script.ops
  }

  static var twoHolders: CheckResult {
    MutexChecker().check { op in
      op(0, "lock", #""a""#)
      op(1, "lock", #""b""#)
      op(1, "lock", #""a""#)
      op(0, "unlock", #""a""#)
    }
  }

  static var releaseNeededTwice: CheckResult {
    MutexChecker().check { op in
      op(0, "release", nil, .info)
      for _ in 0..<2 {
        op(0, "acquire")
        op(1, "acquire")
        op(1, "release")
      }
    }
  }

  static var releaseWithoutOwner: CheckResult {
    MutexChecker().check { op in
      op(0, "acquire", #"{"owner":"a"}"#)
      op(0, "release")
    }
  }

  /// A lease that is renewed until 1.5 s, another owner's acquire, and one more operation of the first owner.
  static func lease(takenAt time: Int, then function: String) -> CheckResult {
    LeaseChecker().check { op in
      op(0, "acquire", #"{"duration":1}"#)
      op.now = 490
      op(0, "renew")
      op.now = time - 10
      op(1, "acquire", #"{"ttl_ms":1000}"#)
      op(0, function)
    }
  }

  static var longFork: CheckResult {
    LongForkChecker().check { op in
      op(0, "write", #"[["w","x",1]]"#)
      op(1, "write", #"[["w","y",1]]"#)
      op(2, "read", returns: #"[["r","x",1],["r","y",null]]"#)
      op(3, "read", returns: #"[["r","x",null],["r","y",1]]"#)
    }
  }

  static var emptyDequeueBeforeOlderMessage: CheckResult {
    QueueChecker(.atLeastOnce).check { op in
      op(0, "enqueue", "1")
      op(0, "enqueue", "2")
      op(1, "dequeue", isFinal: true)
      op(1, "dequeue", returns: #""1""#)
    }
  }

  static func unsupportedFunction(_ checker: any Checker) -> CheckResult {
    checker.check { $0(3, "cas", "[1,2]") }
  }

  static func completionWithoutInvocation(_ checker: any Checker, _ function: String) -> CheckResult {
    let completion = Operation(
      time: Instant(nanoseconds: 1), process: .client(0), kind: .ok, function: function)
    return checker.check(History([completion]))
  }
}
