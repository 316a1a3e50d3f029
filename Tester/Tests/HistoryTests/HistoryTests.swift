import EddyHistory
import EddyTiming
import EddyWire
import TesterSupport
import Testing

@Suite(.threaded) struct HistoryTests {
  /// Numbers that other programs give their processes are no indices.
  @Test(arguments: [0, 65_535, 65_536, Int.max, -1])
  func aCompletionFindsItsInvocationWhateverTheProcessesNumber(process: Int) throws {
    func entry(_ kind: Operation.Kind) -> Operation {
      Operation(time: .zero, process: .client(process), kind: kind, function: "read")
    }
    let history = History([entry(.invoke), entry(.ok), entry(.invoke), entry(.info)])
    for invocation in [0, 2] {
      expectEqual(history.completion(of: history[invocation])?.index, invocation + 1)
      expectEqual(history.invocation(of: history[invocation + 1])?.index, invocation)
    }
  }

  /// An entry is packed: what is rare about it lies elsewhere.
  @Test func anEntryIsReadAsItWasAppended() throws {
    var operations: [Operation] = []
    for number in 0..<10_000 {
      let process = number % 7 == 0 ? Int.max - number : number
      let text = String(repeating: "é", count: number % 300)
      let value = [nil, RawJSON(number), RawJSON(string: text), RawJSON.null][number % 4]
      let error =
        number % 3 == 0 ? OperationError(name: "abort", text: number % 2 == 0 ? nil : "\(number % 5)") : nil
      let node = number % 11 == 0 ? nil : "n\(number % 3)"
      func entry(_ kind: Operation.Kind) -> Operation {
        Operation(
          index: operations.count, time: Instant(nanoseconds: number - 5), process: .client(process),
          kind: kind,
          function: "f\(number % 2)", value: value, error: kind == .invoke ? nil : error,
          isFinal: number % 5 == 0,
          node: node, client: node.map { "c\($0)" })
      }
      operations.append(entry(.invoke))
      operations.append(entry([.ok, .fail, .info][number % 3]))
      operations.append(
        Operation(
          index: operations.count, time: .zero, process: .nemesis, kind: .info, function: "kill", value: value
        ))
    }
    let history = History(operations)
    expectEqual(history.count, operations.count)
    expectNil(zip(history, operations).first { !$0.hasSameFields(as: $1) })
    expectEqual(history.clientEntries.count { $0.kind == .invoke }, history.invocationCount)
  }

  @Test func copiesOfAHistoryGrowApart() {
    func start(_ fault: Fault) -> Operation {
      FaultCodec.start(of: FaultRecord(fault, victims: ["n0"]), at: .zero)
    }
    var one = History([start(.pause)])
    expectEqual(one.faults.map(\.fault), [.pause])
    var other = one
    one.append(start(.kill))
    other.append(start(.stop))
    expectEqual(one.faults.map(\.fault), [.pause, .kill])
    expectEqual(other.faults.map(\.fault), [.pause, .stop])
  }
}

extension Operation {
  fileprivate func hasSameFields(as other: Operation) -> Bool {
    index == other.index && time == other.time && process == other.process && kind == other.kind
      && function == other.function && value?.description == other.value?.description && error == other.error
      && isFinal == other.isFinal && node == other.node && client == other.client
  }
}
