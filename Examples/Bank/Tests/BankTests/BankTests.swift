import Bank
import EddyRaft
import Testing

@Suite struct BankTests {
  @Test func everyNodeTakesOrdersAndSeesThoseOfTheOthers() throws {
    let cluster = try Cluster()
    #expect(try cluster.submit(.deposit(amount: 100, to: 1), at: 0) == .done)
    #expect(try cluster.submit(.transfer(amount: 30, from: 1, to: 2), at: 1) == .done)
    #expect(try cluster.submit(.transfer(amount: 80, from: 1, to: 2), at: 2) == .declined)
    for id in 0..<3 { #expect(try cluster.balance(of: 1, at: id) == .balance(70)) }
    #expect(cluster.violation == nil)
  }

  @Test func aLeaderThatIsCutOffTellsNothingStale() throws {
    let cluster = try Cluster()
    let leader = try #require(cluster.leader)
    #expect(try cluster.submit(.deposit(amount: 1, to: 1), at: leader) == .done)
    cluster.cutOff = [leader]
    #expect(try cluster.submit(.deposit(amount: 10, to: 1), at: (leader + 1) % 3) == .done)
    #expect(try cluster.balance(of: 1, at: leader) == .unavailable)
    #expect(try cluster.submit(.deposit(amount: 100, to: 1), at: leader) == .unavailable)
    cluster.cutOff = []
    #expect(try cluster.balance(of: 1, at: leader) == .balance(11))
    #expect(cluster.violation == nil)
  }

  @Test func whatIsDoneSurvivesACrashOfAllNodes() throws {
    let cluster = try Cluster()
    for number in 0..<25 { #expect(try cluster.submit(.deposit(amount: 2, to: 1), at: number % 3) == .done) }
    for id in 0..<3 { try cluster.crash(id) }
    for id in 0..<3 { try cluster.start(id) }
    for id in 0..<3 { #expect(try cluster.balance(of: 1, at: id) == .balance(50)) }
    #expect(cluster.violation == nil)
  }

  /// The others have long replaced the entries that it lacks by a snapshot.
  @Test func aNodeThatWasAwayCatchesUp() throws {
    let cluster = try Cluster()
    try cluster.crash(2)
    for account in 0..<60 { #expect(try cluster.submit(.deposit(amount: 5, to: account), at: 0) == .done) }
    try cluster.start(2)
    #expect(try cluster.balance(of: 0, at: 2) == .balance(5))
    #expect(cluster.replicas[2]?.accounts == cluster.replicas[0]?.accounts)
    #expect(cluster.violation == nil)
  }

  @Test func badBytesFromTheNetworkAreDroppedAndThoseOfADiskAreAnError() throws {
    let cluster = try Cluster()
    try cluster.replicas[0]?.receive([1, 2, 3], from: 1, at: cluster.now)
    #expect(try cluster.submit(.deposit(amount: 1, to: 1), at: 0) == .done)
    #expect(throws: RaftDecodingError.self) {
      try Replica(id: 0, count: 3, session: 1, disk: MemoryDisk([[1, 2, 3]]), at: .zero) { _, _ in }
    }
  }

  @Test func aServerAnswersInRealTimeUntilItEnds() async throws {
    let server = Server()
    let task = Task { try await server.run(id: 0, count: 1, session: 1, disk: MemoryDisk()) { _, _ in } }
    var answer = Answer.unavailable
    while answer == .unavailable { answer = await server.submit(.deposit(amount: 7, to: 1)) }
    #expect(answer == .done)
    #expect(await server.balance(of: 1) == .balance(7))
    task.cancel()
    try await task.value
    #expect(await server.balance(of: 1) == .unavailable)
  }
}
