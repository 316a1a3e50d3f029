import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddyTiming
import TesterSupport
import Testing

@testable import RunTests

extension OperationLineTests {
  @Suite(.long) struct Long {
    private func write(
      _ members: String, of client: Int, _ writers: Writers, to written: inout Written,
      _ random: inout SeededGenerator
    ) {
      let child = 100 + written.history.count
      switch writers {
      case .threads: written.add(members, thread: client)
      case .processes: written.add(members, process: client, thread: client)
      case .commands: written.add("'process': 0, \(members)", command: client, process: child)
      case .namedTasks: written.add("'process': 'task \(client)', \(members)", command: nil)
      case .namedChildren: written.add("'process': \(client), \(members)", command: nil, process: child)
      case .goroutines: written.add(members, thread: random.below(3))
      case .children: written.add(members, process: child, thread: child)
      }
    }

    @Test(arguments: Writers.allCases)
    func `lines give the pairs that they came from, or a doubt`(writers: Writers) {
      var random = SeededGenerator(seed: 7)
      var certain = 0
      for _ in 0..<150 {
        var written = Written()
        var open: [Int: (invocation: Int, function: String, key: Int)] = [:]
        var pairs: [Int: Int] = [:]
        for step in 0..<17 {
          let client = step < 14 ? random.below(3) : step - 14
          if let (invocation, function, key) = open.removeValue(forKey: client) {
            pairs[invocation] = written.history.count
            let type = random.pick(["ok", "ok", "fail", "info"])!
            write(
              "'type': '\(type)', 'f': '\(function)', 'value': [\(key), 9]", of: client, writers,
              to: &written,
              &random)
          } else if step < 14 {
            let (function, key) = (random.pick(["read", "write"])!, random.below(6))
            open[client] = (written.history.count, function, key)
            write(
              "'type': 'invoke', 'f': '\(function)', 'value': [\(key), null]", of: client, writers,
              to: &written, &random)
          }
        }
        guard LineAmbiguity.unusable.entries(in: written.history).isEmpty else { continue }
        certain += 1
        expectEach(pairs) { written.history.partner(of: $0.key) == $0.value }
      }
      #expect(
        [.goroutines, .children].contains(writers) ? (30..<150).contains(certain) : certain == 150,
        "\(certain)")
    }
  }
}
