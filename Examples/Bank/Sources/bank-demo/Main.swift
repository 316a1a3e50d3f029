import Bank

/// Three servers in one process. One of them ends, and the others go on.
@main
enum Main {
  static func main() async {
    let servers = (0..<3).map { _ in Server() }
    let tasks = servers.indices.map { id in
      Task {
        try await servers[id].run(id: id, count: servers.count, session: 1, disk: MemoryDisk()) {
          servers[$1].deliver($0, from: id)
        }
      }
    }
    print("deposit 100 at node 0:", await servers[0].submit(.deposit(amount: 100, to: 1)))
    tasks[0].cancel()
    print("node 0 has ended")
    print("transfer 30 at node 1:", await servers[1].submit(.transfer(amount: 30, from: 1, to: 2)))
    print("transfer 80 at node 2:", await servers[2].submit(.transfer(amount: 80, from: 1, to: 2)))
    print("account 1 at node 2:", await servers[2].balance(of: 1))
  }
}
