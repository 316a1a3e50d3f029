import Eddy
import EddyCommandLine
import EddyWorkbench
import Glibc

/// A workload of one's own whose nodes make a mistake with their third request. `MistakenHandler daemon MISTAKE` is such a
/// node; else it has the command line of `eddy`, with `-- MISTAKE`.
@main struct MistakenHandler {
  static func main() {
    let arguments = CommandLine.arguments.dropFirst()
    if arguments.first == "daemon" { Daemon.run(Pinged(mistake: arguments.last ?? "")) }
    CommandLineTool.main(Pings.self) { Pinged(mistake: $0.last ?? "") }
  }
}

private final class Pinged: Handler {
  private let mistake: String
  private var count = 0

  init(mistake: String) { self.mistake = mistake }

  func receive(_ request: Message, on node: Node) {
    count += 1
    switch count == 3 ? mistake : "" {
    case "loop": while true { _ = node.random.next() }
    case "block": while true { Glibc.sleep(1) }
    case "thread": Task { node.reply(to: request, type: "ping_ok") }
    case "clock": node.task { _ in try? await ContinuousClock().sleep(for: .seconds(600)) }
    case "later":
      Task {
        try await Task.sleep(for: .seconds(600))
        node.send(to: "c1", type: "news")
      }
      node.reply(to: request, type: "pong")
    case "crowded":
      computeAmongBusyThreads()
      node.reply(to: request, type: "ping_ok")
    case "print":
      print("request", count)
      fallthrough
    default: node.reply(to: request, type: "ping_ok")
    }
  }

  func stop(on node: Node) { node.send(to: "c1", type: "goodbye") }
}

/// Computes for 0.3 s of CPU time, while seven other threads do the same.
private func computeAmongBusyThreads() {
  var thread = pthread_t()
  for _ in 1...7 { pthread_create(&thread, nil, { _ in compute() }, nil) }
  _ = compute()
}

private func compute() -> UnsafeMutableRawPointer? {
  var time = timespec()
  while time.tv_sec == 0, time.tv_nsec < 300_000_000 { clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time) }
  return nil
}

private struct Pings: Workload, Checker {
  static let name = "pings"

  init(_ options: TestOptions) {}

  func makeClient(process: Int, node: String) -> any Client {
    SingleRequestClient { _ in
      (Request("ping"), .init("ping_ok"))
    } result: { _, _ in
      nil
    }
  }

  func nextInvocation(for thread: ClientThread, _ random: inout SeededGenerator) -> Invocation? {
    Invocation("ping")
  }
  var probedFunctions: [[String]] { [["ping"]] }
  func invocation(of function: String, _ random: inout SeededGenerator) -> Invocation { Invocation(function) }
  var checker: any Checker { self }
  func check(_ history: History) -> CheckResult { CheckResult(.valid) }
}
