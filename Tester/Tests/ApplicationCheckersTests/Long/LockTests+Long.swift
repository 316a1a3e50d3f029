import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

@testable import ApplicationCheckersTests

extension LockTests {
  @Suite(.long) struct Long {
    @Test(arguments: [nil, 3, 7]) func theVerdictIsThatOfTryingEveryOrder(duration: Int?) {
      var random = SeededGenerator(seed: 2)
      var invalid = 0
      let checker = LockServer(duration: duration).checker
      for round in 0..<2_500 {
        var (ops, owners) = (random.spans(2 + random.below(7)), [Int]())
        for place in ops.indices {
          let follows = place > 0 && ops[place - 1].function != "release" && random.chance(0.7)
          owners.append(follows ? owners[place - 1] : random.below(3))
          let other = duration != nil && random.chance(0.4) ? "renew" : "release"
          ops[place].function = follows || random.chance(0.1) ? other : "acquire"
          ops[place].argument = #"{"owner":\#(owners[place])}"#
          if round % 2 == 0 { ops[place].result = "\(place + random.below(4))" }
        }
        let isAllowed = Orders(ops: ops, owners: owners, duration: duration).exist(
          ops.indices.filter { ops[$0].outcome != .fail })
        let result = checker.check(ops: ops)
        expectEqual(result.validity != .invalid, isAllowed, "\(ops)")
        if !isAllowed { invalid += 1 }
      }
      expectWithin(invalid, 400..<2_100)
    }
  }
}

/// The definition: some order of the successful operations, and of any with unknown outcome, is allowed.
private struct Orders {
  let ops: [Op]
  let owners: [Int]
  let duration: Int?

  /// Whether a lease of the owner of a release may have ended by its end, and was not surely replaced before it began.
  private func isLate(_ release: Int) -> Bool {
    let own = ops.indices.filter { owners[$0] == owners[release] && ops[$0].function != "release" }.map {
      ops[$0]
    }
    guard
      own.contains(where: { $0.function == "acquire" && $0.outcome != .fail && $0.start < ops[release].end })
    else { return false }
    return own.contains { op in
      op.outcome != .fail && op.start + (duration ?? 1_000) <= ops[release].end
        && !own.contains { $0.outcome == .ok && $0.start > op.start && $0.end < ops[release].start }
    }
  }

  func exist(_ rest: [Int], holder: Int? = nil, until: Int = 0, token: (value: Int, owner: Int) = (-1, -1))
    -> Bool
  {
    let now = rest.map { ops[$0].deadline }.min() ?? .max
    return now == .max
      || rest.contains { place in
        let (op, owner, others) = (ops[place], owners[place], rest.filter { $0 != place })
        guard op.start < now else { return false }
        // An operation of unknown outcome that takes effect does not shorten a lease of the same duration.
        let end = duration.map { max(op.start + $0, op.isUnknown && holder == owner ? until : 0) } ?? .max
        switch op.function {
        case "renew": return holder == owner && exist(others, holder: owner, until: end, token: token)
        case "release" where holder == owner: return exist(others, token: token)
        case "release": return isLate(place) && exist(others, holder: holder, until: until, token: token)
        default:
          let keeps = duration != nil && holder == owner
          let given = op.outcome == .ok ? op.result.flatMap { Int($0) } : nil
          return (holder == nil || until <= now || keeps)
            && given.map { $0 > token.value || duration != nil && ($0, owner) == token } ?? true
            && exist(others, holder: owner, until: end, token: given.map { ($0, owner) } ?? token)
        }
      }
  }
}
