// Code that was written for 0.1.0 and 0.2.0, and uses each declaration in allowed.txt. api.py checks that it compiles.
import Eddy
import EddyWorkbench
import EddyWorkloads

func movedProtocols<Value: JSONDecodable & JSONEncodable, Transactions: TransactionChecker>(
  _ message: Message, _ checker: Transactions, _ history: History, _ writer: inout JSONWriter, as: Value.Type
) throws {
  try message.value("values", as: [Value?].self).encode(into: &writer)
  _ = try message.raw("value").decoded(as: Value.self)
  _ = Transactions(checker.models)
  _ = Transactions.strongestModels(satisfiedBy: history)
  _ = checker.check(history)
}

func newParameters(
  _ network: inout Network, _ end: Network.Endpoint, _ checker: some Checker, _ handler: any Handler
)
  throws
{
  let result = CheckResult(.valid, details: [:], anomalies: [], reason: nil)
  _ = Results(history: History(), net: result, availability: nil, workload: checker)
  _ = Results(history: History(), network: nil, availability: nil, workload: checker)
  let cluster = Simulation(nodes: 1, seed: 1, latency: Latency(mean: 1), logLevel: .info, disks: nil) {
    handler
  }
  _ = try cluster.request("n0", "read", [:], timeout: .seconds(1))
  network.send([], parsed: nil, from: end, to: end, at: cluster.now)
  _ = SimulationPlan.swarm(workload: "echo", faults: [], models: [], isDurable: false, seed: 1)
  _ = Daemon.Options(
    seed: 1, logLevel: .info, maximumLineLength: 1, outputHighWaterMark: 1, dataDirectory: nil)
}

func renamedTypes(_ directory: RunDirectory, _ files: inout RunFiles) {
  let messages: MessageFile = directory.makeMessageFile()
  let history: HistoryStream? = directory.makeHistoryStream()
  _ = files.writeRun(.streamed(messages))
  _ = files.writeRun(.streamed(messages), history: history)
}

func others(_ client: some Client, _ timers: inout TimerQueue<String>, _ name: String, _ node: Node)
  async throws
{
  _ = client.mayRequestAgain
  _ = timers.insert(name, at: node.now)
  _ = try await node.call(name, "read")
  _ = try await node.call([name], "read", enough: 1)
}

func defaults(_ kafka: Kafka, _ node: Node) -> Bool { kafka.wouldLoseData(on: node) }
