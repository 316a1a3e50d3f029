import EddyNode

/// The disk of the built-in workloads that keep their data in the log.
///
/// A reply waits until the whole log is durable, also the reply to a read: a client must not see a value that a power loss
/// can still take back.
extension Gossip {
  /// Starts with the entries on the node's disk, if the node has one. Stops the node if the disk is not its own.
  func start(on node: Node, storing content: GossipJournal.Content) {
    do throws(RPCError) {
      let disk = try DurableLog(of: node, workload: workload ?? content.rawValue)
      journal = disk.map { GossipJournal($0, content: content, replicas: replicas) }
      let unconfirmed: RangeListing? = try journal?.read(on: node) { run in
        defer { while !deliveries.isEmpty { deliverPortion(on: node) } }
        return apply(run, isFromPeer: false)
      }
      restoreConfirmations(except: unconfirmed?.resolve(in: &log) ?? [], on: node)
    } catch {
      return node.rejectStorage(error.text)
    }
    journal?.noteRecovered(log, on: node)
    start(on: node)
  }

  private func restoreConfirmations(except unconfirmed: [EntryRange], on node: Node) {
    var confirmed = VersionVector()
    for index in log.origins.indices {
      confirmed.raise(
        index, to: unconfirmed.first { $0.origin == index }?.numbers.lowerBound ?? log.versions[index])
    }
    replicas?.confirm(confirmed, on: node)
  }

  /// Throws error 11 if the disk is full, or too many replies wait for it. Call it before a request changes anything.
  ///
  /// - Parameter isUpdate: Whether the request will publish an entry.
  func checkDisk(isUpdate: Bool) throws(RPCError) {
    guard let journal, isUpdate || !journal.isDurable(log) else { return }
    try journal.checkRoom()
  }

  /// Runs `reply` when all entries known now are durable; at once on a node without a disk. Every read and update
  /// passes here, so it also announces a new process.
  @inline(__always)
  func whenDurable(_ request: Message, on node: Node, _ reply: @escaping (Node) -> Void) {
    defer { announce(on: node) }
    guard let journal, !journal.isDurable(log) else { return reply(node) }
    journal.hold(reply, to: request, for: log, on: node)
  }
}
