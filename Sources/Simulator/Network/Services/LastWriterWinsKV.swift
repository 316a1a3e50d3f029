package import EddyWire

/// `lww-kv`: eventually consistent, with replicas that often disagree.
///
/// Each request first merges one random replica into another, and is then answered by a random replica. A
/// write's timestamp is its replica's Lamport clock; the greater one wins. As in Maelstrom's code there are
/// two replicas, and compare-and-set never creates a key.
package struct LastWriterWinsKV: Service {
  package static let name = "lww-kv"

  private struct Replica {
    var clock = 0
    var values: [CanonicalJSON: (timestamp: Int, value: RawJSON)] = [:]

    mutating func merge(_ other: Replica) {
      clock = max(clock, other.clock)
      values.merge(other.values) { mine, others in mine.timestamp > others.timestamp ? mine : others }
    }
  }

  private var replicas: [Replica]
  package private(set) var hasAnsweredFromOldState = false

  package init(replicas: Int = 2) {
    precondition(replicas > 0, "a store has at least one replica")
    self.replicas = Array(repeating: Replica(), count: replicas)
  }

  package mutating func handle(
    _ request: Message, from client: String, _ random: inout SeededGenerator
  ) throws(RPCError) -> ServiceReply {
    hasAnsweredFromOldState = false
    var request = try KeyValueRequest(request, missing: .null)
    if case .compareAndSet(let from, let to, _) = request.action {
      request = KeyValueRequest(
        key: request.key, .compareAndSet(from: from, to: to, createIfNotExists: false))
    }
    gossip(&random)
    let replica = random.below(replicas.count)
    let effect = request.effect(on: replicas[replica].values[request.key]?.value)
    hasAnsweredFromOldState = !effect.answers(as: request.effect(on: newestValue(of: request.key)))
    if let written = effect.written {
      replicas[replica].values[request.key] = (replicas[replica].clock, written)
      replicas[replica].clock += 1
    }
    return ServiceReply(try effect.reply.get())
  }

  private mutating func gossip(_ random: inout SeededGenerator) {
    let source = random.below(replicas.count)
    let destination = random.below(replicas.count)
    if source != destination { replicas[destination].merge(replicas[source]) }
  }

  /// The value with the greatest timestamp; of equal ones that of the first replica.
  private func newestValue(of key: CanonicalJSON) -> RawJSON? {
    var newest: (timestamp: Int, value: RawJSON)?
    for replica in replicas {
      if let other = replica.values[key], other.timestamp > newest?.timestamp ?? -1 { newest = other }
    }
    return newest?.value
  }
}
