import EddyCheckers
import EddyHistory
import EddyNode
import EddyTiming
import TesterSupport
import Testing

/// The checker of sets against the definition of Jepsen's `set-full`, on random histories.
@Suite(.threaded) struct SetFullDefinitionTests {
  /// What `set-full` says word by word: for each read, each element is updated on its own.
  private func naive(_ history: History) -> (stable: [Int: Int], lost: [Int: Int], neverRead: [Int]) {
    struct State { var known: Operation?, present: Operation?, absent: Operation? }
    var states: [Int: State] = [:]
    func number(_ value: JSONValue) -> Int { if case .integer(let n) = value { Int(n) } else { -1 } }
    for end in history {
      if end.function == "add", end.kind == .invoke, let value = end.value {
        states[number(value.decoded())] = State()
      } else if end.function == "add", end.kind == .ok, let value = end.value {
        let element = number(value.decoded())
        if states[element]?.known == nil { states[element]?.known = end }
      } else if end.kind == .ok, let start = history.invocation(of: end),
        case .array(let read)? = end.value?.decoded()
      {
        let elements = Set(read.map(number))
        for (element, var state) in states {
          if elements.contains(element) {
            state.known = state.known ?? end
            if state.present.map({ $0.index < start.index }) ?? true { state.present = start }
          } else if state.absent.map({ $0.index < start.index }) ?? true {
            state.absent = start
          }
          states[element] = state
        }
      }
    }
    func latency(_ known: Operation?, _ until: Operation?) -> Int {
      let time = until.map { $0.time.nanoseconds + 1 } ?? 0
      return max(0, time - (known?.time.nanoseconds ?? 0)) / 1_000_000
    }
    var (stable, lost, neverRead): ([Int: Int], [Int: Int], [Int]) = ([:], [:], [])
    for (element, state) in states {
      if let present = state.present, (state.absent?.index ?? -1) < present.index {
        stable[element] = latency(state.known, state.absent)
      } else if let known = state.known, let absent = state.absent,
        (state.present?.index ?? -1) < absent.index, known.index < absent.index
      {
        lost[element] = latency(known, state.present)
      } else {
        neverRead.append(element)
      }
    }
    return (stable, lost, neverRead.sorted())
  }

  /// Adds with every outcome and reads that see each element with some probability.
  private func randomHistory(seed: UInt64) -> History {
    var random = SeededGenerator(seed: seed)
    var spans: [Span] = []
    let visibility = random.unit()
    for element in 0..<random.below(150) {
      let start = random.below(1000)
      spans.append(
        add(
          "\(element)", start...start + random.below(50), random.pick([.ok, .ok, .ok, .info, .fail]) ?? .ok))
    }
    for _ in 0..<random.below(60) {
      let start = random.below(1500)
      let end = start + random.below(100)
      let seen = spans.filter {
        $0.function == "add" && $0.milliseconds.lowerBound < end && random.chance(visibility)
      }
      spans.append(
        read("[\(random.shuffle(seen).compactMap(\.argument).joined(separator: ","))]", start...end))
    }
    return History(spans)
  }

  @Test(arguments: 0..<16 as Range<UInt64>)
  func agreesWithTheDefinitionOnRandomHistories(seed: UInt64) {
    let history = randomHistory(seed: seed)
    let expected = naive(history)
    let result = SetFullChecker(add: "add").check(history)
    func list(_ elements: some Sequence<Int>) -> String {
      JSONValue.array(elements.sorted().map { .integer($0) }).description
    }
    expectEqual(result.detail("stable-count"), "\(expected.stable.count)")
    expectEqual(result.detail("lost"), list(expected.lost.keys))
    expectEqual(result.detail("never-read"), list(expected.neverRead))
    expectEqual(result.detail("stale"), list(expected.stable.filter { $0.value > 0 }.keys))
    if let most = expected.stable.values.max() {
      expectEqual(result.details["stable-latencies"]?["1"], .integer(most))
    }
    if let most = expected.lost.values.max() {
      expectEqual(result.details["lost-latencies"]?["1"], .integer(most))
    }
    // Jepsen accepts an element whose add failed.
    let failed = history.filter { $0.kind == .fail }.compactMap { $0.value?.decoded().integer }
    let read = Set(
      history.filter { $0.function == "read" }.flatMap { $0.value?.decoded().elements ?? [] }.map(\.integer))
    let unexpected = failed.filter(read.contains)
    expectEqual(result.detail("unexpected"), list(unexpected))
    let isInvalid = !expected.lost.isEmpty || !unexpected.isEmpty
    expectEqual(result.validity, isInvalid ? .invalid : expected.stable.isEmpty ? .unknown : .valid)
  }
}
