import EddyApplicationCheckers
import EddyHistory
import EddyVerdicts
import EddyWire
import TesterSupport
import Testing

@testable import ApplicationCheckersTests

extension QueueTests {
  @Suite(.long) struct Long {
    @Test(arguments: [QueueChecker.Guarantee.atLeastOnce, .atMostOnce, .exactlyOnce])
    func theVerdictIsThatOfTryingEveryOrder(_ guarantee: QueueChecker.Guarantee) {
      var random = SeededGenerator(seed: 3)
      var invalid = 0
      for round in 0..<2_000 {
        var ops = random.spans(1 + random.below(6))
        var sent: [String] = []
        for place in ops.indices {
          if place == 0 || random.chance(0.4) {
            sent.append("\(round % 2 == 0 ? place : random.below(2))")
            (ops[place].function, ops[place].argument) = ("enqueue", sent.last)
          } else {
            (ops[place].function, ops[place].result) = (
              "dequeue", random.chance(0.1) ? "3" : random.pick(sent)
            )
            if ops[place].outcome == .fail { ops[place].error = "refused" }
          }
        }
        ops.append(Op(process: 99, function: "dequeue", start: 98, end: 99, isFinal: true))
        let isAllowed = canHappen(
          ops.filter { $0.outcome != .fail }, mayLose: guarantee == .atMostOnce,
          mayRepeat: guarantee == .atLeastOnce)
        let isAccepted = QueueChecker(guarantee).check(ops: ops).validity != .invalid
        // Of equal messages only the numbers are compared, so a loss may hide behind another's delivery.
        let isExact = round % 2 == 0 || guarantee == .atMostOnce
        #expect(isExact ? isAccepted == isAllowed : isAccepted || !isAllowed, "\(ops)")
        if !isAccepted { invalid += 1 }
        guard isAccepted, QueueChecker(guarantee, demandsOrder: true).check(ops: ops).validity == .invalid
        else { continue }
        expectTrue(
          !canHappen(
            ops.filter { $0.outcome != .fail }, mayLose: guarantee == .atMostOnce,
            mayRepeat: guarantee == .atLeastOnce, isOrdered: true), "\(ops)")
      }
      expectWithin(invalid, 400..<1_700)
    }
  }
}

/// The definition: in some order, with any of the operations of unknown outcome, a bag behaves so.
private func canHappen(
  _ rest: [Op], bag: [String] = [], gone: [String] = [], mayLose: Bool, mayRepeat: Bool,
  isOrdered: Bool = false
)
  -> Bool
{
  let now = rest.map(\.deadline).min() ?? .max
  return now == .max
    || rest.indices.contains { place in
      var (others, op) = (rest, rest[place])
      op = others.remove(at: place)
      func goesOn(_ bag: [String], _ gone: [String]) -> Bool {
        canHappen(others, bag: bag, gone: gone, mayLose: mayLose, mayRepeat: mayRepeat, isOrdered: isOrdered)
      }
      func takes(_ message: String) -> Bool {
        guard !isOrdered || bag.first == message else { return false }
        var less = bag
        return bag.firstIndex(of: message).map { less.remove(at: $0) }.map { goesOn(less, gone + [$0]) }
          ?? false
      }
      guard op.start < now else { return false }
      if let message = op.argument { return goesOn(bag + [message], gone) }
      if op.isUnknown { return bag.contains(where: takes) }
      // Only the final dequeue must be right that the queue is empty.
      guard let message = op.result else {
        return (bag.isEmpty || mayLose || !op.isFinal) && goesOn(bag, gone)
      }
      return takes(message) || mayRepeat && gone.contains(message) && goesOn(bag, gone)
    }
}
