import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@testable import EddyLinearizability

/// Operations on a string as a correct server carries them out.
struct Script {
  var operations: [StringOperation] = []

  /// - Parameter texts: Those to draw from; nil to give each write its own.
  init(count: Int, clients: Int, texts: [String]?, puts: Double = 0.2, _ random: inout SeededGenerator) {
    var running: [(index: Int, hasHappened: Bool)] = []
    var (value, clock): ([UInt8], Int32) = ([], 0)
    while operations.count < count || !running.isEmpty {
      clock += 1
      if operations.count < count, running.count < clients, running.isEmpty || random.chance(0.5) {
        let function: StringOperation.Function =
          random.chance(0.4) ? .get : random.chance(puts) ? .put : .append
        let text = texts.flatMap { random.pick($0) } ?? "<\(operations.count)>"
        running.append((operations.count, false))
        operations.append(
          .init(
            function: function, text: Array(text.utf8), invocation: clock, completion: RegisterOperation.never
          ))
        continue
      }
      let place = random.below(running.count)
      let (index, hasHappened) = running[place]
      let isLost = operations[index].function != .get && random.chance(0.08)
      if hasHappened || isLost {
        running.remove(at: place)
        if !isLost { operations[index].completion = clock }
        continue
      }
      running[place].hasHappened = true
      switch operations[index].function {
      case .get: operations[index].text = value
      case .put: value = operations[index].text
      case .append: value += operations[index].text
      }
    }
  }

  /// Lets a get return another result, or one that is made of writes at random.
  mutating func spoil(_ random: inout SeededGenerator) {
    let (gets, writes) = (
      operations.indices.filter { operations[$0].function == .get }, operations.filter { $0.function != .get }
    )
    guard let get = random.pick(gets), let other = random.pick(gets) else { return }
    let parts = (0..<random.below(3)).flatMap { _ in random.pick(writes)?.text ?? [] }
    operations[get].text =
      random.chance(0.5) ? operations[other].text + (random.chance(0.5) ? parts : []) : parts
  }
}

@Suite(.threaded) struct StringCheckerTests {
  @Test func `texts of their own need no search, however many clients overlap`() throws {
    var random = SeededGenerator(seed: 1)
    var script = Script(count: 3_000, clients: 100, texts: nil, &random)
    expectEqual(StringVerdict(StringTrace(script.operations, initial: []), limit: 0), .linearizable)
    let gets = script.operations.indices.filter { script.operations[$0].function == .get }
    script.operations[gets[gets.count - 1]].text = script.operations[gets[gets.count / 2]].text
    let trace = StringTrace(script.operations, initial: [])
    expectEqual(StringVerdict(trace, limit: 0), .impossible)
    expectAtMost(StringVerdict.proof(of: trace, limit: StringVerdict.workLimit).count, 4)
  }

  @Test func `a long history of repeated texts is searched`() {
    var random = SeededGenerator(seed: 2)
    let script = Script(count: 1_000, clients: 4, texts: ["a", "b", "c", "d", "e"], &random)
    expectEqual(StringVerdict(StringTrace(script.operations, initial: [])), .linearizable)
  }

  @Test func `each mistake is told by its operations`() {
    for bug in StringCases.bugs {
      let result = StringChecker().check(History(bug.spans))
      expectEqual(result.proofOutlines, [ProofOutline("nonlinearizable", citing: bug.cited)], "\(bug.title)")
    }
  }

  @Test func `a string begins with its initial value`() {
    let history = History(StringCases.write("append", "a", 0...1), StringCases.read("0a", 2...3))
    expectEqual(StringChecker().check(history).validity, .invalid)
    let initial = InitialValues(common: #""1""#.json, byKey: #"{"k": "0"}"#.json)
    expectEqual(StringChecker(initialValues: initial).check(history).validity, .valid)
    expectEqual(
      StringChecker(initialValues: InitialValues(common: "0".json)).check(history).validity, .unknown)
  }

  @Test func `a search that takes too long ends as unknown`() {
    let result = StringCases.searchTooLong
    expectEqual(result.validity, .unknown)
    expectEqual(result.detail("undecided"), #"["k"]"#)
  }
}
