import EddyCheckers
import EddyHistory
import EddyNode
import EddyTiming
import Glibc

/// Checks one long history, and prints what that took; `checkers.py` runs it.
///
/// The argument is the name of a ``Store/Kind``. Prints the seconds of processor time of the check alone, and the greatest
/// memory of the process in KiB, the history included.
@main
struct CheckerBenchmark {
  static func main() {
    guard let kind = CommandLine.arguments.dropFirst().first.flatMap(Store.Kind.init) else { exit(64) }
    let history = history(of: Store(kind), count: kind == .cas ? 100_000 : 1_000_000)
    let checker: any Checker =
      kind == .append ? ListAppendChecker([.strictSerializable]) : LinearizabilityChecker()
    let start = clock()
    let result = checker.check(history)
    let seconds = Double(clock() - start) / Double(CLOCKS_PER_SEC)
    precondition(result.validity == .valid, "\(result.anomalies.first?.explanation ?? "undecided")")
    var usage = rusage()
    getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
    print(seconds, usage.ru_maxrss)
  }

  /// A history of ten clients whose operations overlap, and take effect one by one.
  private static func history(of store: Store, count: Int) -> History {
    var store = store
    var random = SeededGenerator(seed: 1)
    var history = History()
    // By client: what it has asked, and the outcome once that has taken effect.
    var pending: [(request: Store.Request, outcome: Store.Outcome?)?] = Array(repeating: nil, count: 10)
    var begun = 0
    while history.count < 2 * count {
      let client = random.below(pending.count)
      func add(_ kind: Operation.Kind, _ function: String, _ value: String) {
        let time = Instant.zero + .microseconds(history.count)
        history.append(
          Operation(
            time: time, process: .client(client), kind: kind, function: function,
            value: try? RawJSON(parsing: value), node: "n0"))
      }
      switch pending[client] {
      case nil where begun < count:
        let request = store.request(&random)
        begun += 1
        add(.invoke, request.function, request.text)
        pending[client] = (request, nil)
      case nil: continue
      case (let request, nil)?: pending[client]?.outcome = store.carryOut(request)
      case (let request, let outcome?)?:
        add(outcome.isDone ? .ok : .fail, request.function, outcome.text)
        pending[client] = nil
      }
    }
    return history
  }
}
