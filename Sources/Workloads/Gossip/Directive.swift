import EddyTiming

extension Gossip {
  /// An action that a step of the protocol asks for. Steps change the state and return directives;
  /// ``Gossip/carryOut(_:on:)`` alone sends, delivers, sets timers and logs.
  enum Directive {
    /// Send a message to a peer. The state already counts it as sent. Indirect, because a message is large
    /// and would enlarge every directive.
    indirect case send(GossipMessage, to: Int)
    /// Ask a peer for pieces of the backlog that it has offered.
    indirect case fetch(FetchRequest, from: Int)
    indirect case sendPiece(BacklogPiece, to: Int)
    /// Hand consecutive entries of an origin, given by its local index, to the workload.
    case deliver([GossipLog.Entry], origin: Int)
    /// Tell the workload how many of this node's entries another node has.
    case reportReplication(Int)
    /// Set a timer. It replaces the pending timer of the same kind.
    case arm(Timer, at: Instant)
    case disarm(Timer)
    case log(Event)

    func isMessage(to peer: Int) -> Bool { if case .send(_, peer) = self { true } else { false } }
  }

  /// The timers of a node, one of each kind. The state says when each is due.
  enum Timer: Hashable {
    /// ``RoundSchedule/roundDue``.
    case round
    /// ``RoundSchedule/batchDue``.
    case batch
    /// ``TreeMembership/Election/deadline``.
    case election
  }

  /// An event for the node's log.
  enum Event {
    case suspects(parent: Int, Suspicion)
    case follows(parent: Int, root: Int)
    case becomesRoot
    case sendsEarly(Urgency)
  }

  /// Why entries do not wait for the next round or batch.
  enum Urgency: String {
    case detour = "entries took a detour"
    case retransmission = "entries were lost"
    case unreachedNode = "a node does not answer"
  }

  /// Why a node gives up its parent.
  enum Suspicion: String {
    case noAnswer = "no answer"
    case missingRound = "a round is missing"
    case lostBySibling = "another child has lost it"
  }
}
