import EddyTiming

/// A node's knowledge of one peer, except for its place in the tree and its latency.
struct Peer {
  /// The peer's latest known incarnation; nil if none is known. All other properties are about this one.
  private(set) var incarnation: Int?
  /// Whether the peer has shown that it knows this node's incarnation.
  var knowsThisNode = false
  var progress = PeerProgress()
  var questions = PeerQuestions()
  /// Whether the peer is a child, and has said that a node below it may lack entries.
  var isSpreading = false
  /// Whether the peer is a child, and was told that the tree is not settled. It then notices if this node falls silent.
  var isWatching = false
  /// Whether the peer is about to exit, or has exited.
  var isLeaving = false
  private var lastCorrected: Instant?

  /// Whether a tick must look at the peer.
  var isPending: Bool { progress.isPending || questions.isPending }

  /// Notes the peer's incarnation, which must not be earlier than the known one. Returns whether the peer was
  /// restarted. If so, forgets everything about the previous incarnation.
  mutating func noteIncarnation(_ incarnation: Int) -> Bool {
    defer { self.incarnation = incarnation }
    guard let known = self.incarnation, incarnation > known else { return false }
    (knowsThisNode, isSpreading, isWatching) = (false, false, false)
    isLeaving = false
    progress = PeerProgress()
    return true
  }

  /// Whether to answer a gap or a mistake of the peer with a complete message: at most once per `interval`.
  mutating func takeCorrection(at now: Instant, interval: Duration) -> Bool {
    if let lastCorrected, now - lastCorrected < interval { return false }
    lastCorrected = now
    return true
  }
}

/// A node's knowledge of all nodes of its cluster, by their indices.
///
/// Invariant 6: ``pendingIndices`` are exactly the peers with something pending. A tick looks at these only,
/// since most of a thousand peers have nothing pending.
struct PeerTable {
  private var peers: [Peer]
  private var pending: Set<Int> = []

  init(count: Int) { peers = Array(repeating: Peer(), count: count) }

  var count: Int { peers.count }
  var indices: Range<Int> { peers.indices }

  /// The indices of the peers that a tick must look at, ascending. O(k log k), where k is their number.
  var pendingIndices: [Int] { pending.sorted() }

  /// Whether a responsive child waits to hear that the tree is settled. O(nodes).
  var hasWatcher: Bool { peers.contains { $0.isWatching && !$0.questions.isSilent } }

  subscript(peer: Int) -> Peer {
    get { peers[peer] }
    _modify {
      let wasPending = peers[peer].isPending
      defer {
        if peers[peer].isPending != wasPending {
          if wasPending { pending.remove(peer) } else { pending.insert(peer) }
        }
      }
      yield &peers[peer]
    }
  }
}
