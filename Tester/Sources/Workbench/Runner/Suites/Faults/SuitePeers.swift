import EddyServices
import EddyText
import EddyTraffic

/// Tells from the baseline's traffic which of the suite's own connections belong to code under test.
struct SuitePeers: Sendable {
  /// What a service is to the suite.
  enum Role: Sendable {
    /// It calls other services, so the suite is its test client.
    case application
    /// The application uses it too, so the suite only prepares or inspects it.
    case fixture
    /// Code inside the suite uses it.
    case dependency
    /// Another server that calls nobody, or the queue of a worker. Its caller may be a test client or code under test.
    case unclear
  }

  /// SQL Server, MQTT, ZooKeeper, etcd, MySQL, NATS, PostgreSQL, AMQP, Redis, Cassandra, Kafka, Elasticsearch, memcached
  /// and MongoDB.
  private static let databasePorts: Set<Int> = [
    1433, 1883, 2181, 2379, 3306, 4222, 5432, 5672, 6379, 9042, 9092, 9200, 11211, 27017,
  ]

  /// The services that the suite calls, in the order of their first calls.
  private var peers: [(name: String, role: Role)] = []

  init() {}

  init(_ run: SuiteRun, _ pass: SuiteRun.Pass, services: [ServiceDefinition]) {
    let jobs: Set<String> = services.setupJobs
    let inner: [SuiteCall] = run.inner.filter { !jobs.contains($0.caller) }
    let requests: [SuiteCall] = pass.calls.filter { $0.effect != .setup }
    let names: [String] = requests.map(\.callee).uniqued()
    let databases: Set<String> = Set(
      (requests + inner).filter { $0.isToDatabase || Self.databasePorts.contains($0.port) }.map(\.callee))
    let applications: Set<String> = Set(inner.map(\.caller)).intersection(names).subtracting(databases)
    let background: Set<String> = Set(run.idle.map(\.work))
    let work: [SuiteCall] = inner.filter { (call: SuiteCall) -> Bool in
      call.effect != .setup && !databases.contains(call.caller) && !background.contains(call.work)
        && call.writes.contains { pass.span.contains($0.time) }
    }
    let shared: Set<String> = Set((applications.isEmpty ? work : inner).map(\.callee))
    peers = names.map { (name: String) -> (String, Role) in
      if applications.contains(name) { return (name, .application) }
      if shared.contains(name) { return (name, applications.isEmpty ? .unclear : .fixture) }
      return (name, databases.contains(name) && applications.isEmpty ? .dependency : .unclear)
    }
  }

  func role(of name: String) -> Role? { peers.first { $0.name == name }?.role }

  func names(of role: Role) -> [String] { peers.filter { $0.role == role }.map(\.name) }

  /// Whether all code under test runs inside the suite.
  var areAllDependencies: Bool { peers.allSatisfy { $0.role == .dependency } }
}
