import EddyNode

/// The disk of the built-in workloads that keep their data in the log.
extension Gossip {
  /// Starts with the entries on the node's disk, if the node has one. Stops the node if the disk is not its own.
  func start(on node: Node, storing content: String) {
    do throws(RPCError) {
      let disk = try DurableLog(of: node, workload: workload ?? content)
      journal = disk.map { GossipJournal($0, content: content, replicas: replicas) }
      let unconfirmed: [Origin: Int]? = try journal?.read(on: node) { apply($0, isFromPeer: false) }
      var confirmed = VersionVector()
      for (index, origin) in log.origins.enumerated() {
        confirmed.raise(index, to: unconfirmed?[origin] ?? log.versions[index])
      }
      replicas?.confirm(confirmed, on: node)
    } catch {
      return node.rejectStorage(error.text)
    }
    journal?.noteRecovered(log, on: node)
    start(on: node)
  }

  /// Throws error 11 if the disk is full, or too many replies wait for it. Call it before a request changes anything.
  func checkDisk(isUpdate: Bool) throws(RPCError) {
    if let journal, isUpdate || !journal.isDurable(log) { try journal.checkRoom() }
  }

  /// Runs `reply` when all entries known now are durable, so that no client sees what a power loss can take back. Every read and
  /// update passes here, so it also announces a new process.
  func whenDurable(_ request: Message, on node: Node, _ reply: @escaping (Node) -> Void) {
    defer { announce(on: node) }
    guard let journal, !journal.isDurable(log) else { return reply(node) }
    journal.hold(reply, to: request, for: log, on: node)
  }
}
