import EddyCheckers
import EddyHistory
import EddyNode
import TesterSupport
import Testing

@testable import CheckersTests
@testable import EddyLinearizability

extension StringCheckerTests {
  @Suite(.long) struct Long {
    @Test(arguments: [nil, ["a", "b"], ["", "a", "ab", "b", "ba"]] as [[String]?])
    func `small histories get the verdict of the definition, and their proofs hold`(texts: [String]?) {
      var random = SeededGenerator(seed: 43)
      var invalid = 0
      for _ in 0..<1_500 {
        var script = Script(
          count: 2 + random.below(6), clients: 1 + random.below(4), texts: texts, puts: 0.35, &random)
        if random.chance(0.7) { script.spoil(&random) }
        let (trace, expected) = (StringTrace(script.operations, initial: []), hasOrder(script.operations))
        expectEqual(StringVerdict(trace), expected ? .linearizable : .impossible, "\(script.operations)")
        var search = StringSearch(Array(trace.operations.indices.dropFirst()), of: trace)
        expectEqual(search.run(limit: .max), expected, "\(script.operations)")
        var relaxed = StringSearch(Array(trace.operations.indices.dropFirst()), of: trace, countsUses: false)
        #expect(relaxed.run(limit: .max) == true || !expected, "\(script.operations)")
        guard !expected else { continue }
        invalid += 1
        let proof = StringVerdict.proof(of: trace, limit: StringVerdict.workLimit)
        let free = trace.operations.indices.dropFirst().compactMap { index -> StringOperation? in
          var operation = trace.operations[index]
          if proof.contains(index) { return operation }
          (operation.invocation, operation.completion) = (-1, RegisterOperation.never)
          return operation.function == .get ? nil : operation
        }
        expectTrue(!hasOrder(free), "\(script.operations)")
      }
      expectContains((250..<1_250), invalid)
    }
  }
}

/// The definition: some order of the acknowledged operations and of any others keeps the order of time and gives each result.
private func hasOrder(_ operations: [StringOperation], from value: [UInt8] = []) -> Bool {
  guard operations.contains(where: \.isDefinite) else { return true }
  return operations.indices.contains { index in
    var rest = operations
    let next = rest.remove(at: index)
    guard !rest.contains(where: { $0.completion < next.invocation }) else { return false }
    return switch next.function {
    case .get: next.text == value && hasOrder(rest, from: value)
    case .put: hasOrder(rest, from: next.text)
    case .append: hasOrder(rest, from: value + next.text)
    }
  }
}
