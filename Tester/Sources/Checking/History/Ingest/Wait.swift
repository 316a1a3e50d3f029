package import EddyTiming

/// A program that waits for a TCP connection or a file lock, as the kernel model sees it at one instant.
package struct Wait: Sendable {
  package enum Manner: Sendable, Hashable {
    /// A thread's call waits for nothing else.
    case blocked(timeout: Duration?)
    /// The connection is one of several in poll(2) or select(2), or is in an epoll instance. It may be idle, and the
    /// program may have a timer for it.
    case polled
    /// The program has closed the connection without an answer.
    case abandoned(after: Duration)
  }

  package enum Need: Sendable, Hashable {
    /// The program has written last.
    case answer
    /// The peer owes no answer: it has written last, or is holding a long poll.
    case data
    /// The peer's receive window is full.
    case room
    case lock
  }

  /// Why one end does not know that the other is gone.
  package enum Loss: Sendable, Hashable { case powerLoss, newContainer, lostClose }

  package enum PeerState: Sendable, Hashable {
    case open, unaccepted, paused
    /// One end waits to retransmit data.
    case losingPackets
    case gone(Loss, at: Instant)
  }

  /// The part without references, which a forked tracer sends as it is.
  package struct State: Sendable {
    package var node: Int
    /// The index of the thread's command in ``TestRecord/commands``.
    package var command: Int?
    package var manner: Manner
    package var need: Need
    /// When data last moved, or the start of a call without a timeout if that is later.
    package var since: Instant
    /// The node of the other end, or of the lock's holder.
    package var peer: Int
    package var peerState: PeerState = .open
    /// The server's.
    package var port: Int = 0
    /// Whether the program is the server, and how many connections to its port it has yet to accept.
    package var isServer: Bool = false
    package var backlog: Int = 0
    /// The idle time before the first probe; nil without `SO_KEEPALIVE`.
    package var keepAlive: Duration?

    package init(node: Int, _ manner: Manner, for need: Need, from peer: Int, since: Instant) {
      (self.node, self.manner, self.need, self.peer, self.since) = (node, manner, need, peer, since)
    }
  }

  package var state: State
  /// The thread's name; empty for an abandoned connection.
  package var thread: String = ""
  /// The addresses of the connection's two ends.
  package var addresses: [String] = []
  /// The path of a locked file, and the name of a process that has a lock on it.
  package var file: String = ""
  package var holder: String = ""
  /// The number of similar waits that it stands for.
  package var count: Int = 1

  package init(_ state: State) { self.state = state }

  package var isHalfOpen: Bool { if case .gone = state.peerState { true } else { false } }

  /// The same with times that count from `origin`.
  package func since(_ origin: Instant) -> Wait {
    var wait: Wait = self
    wait.state.since = .zero + (state.since - origin)
    if case .gone(let loss, let time) = state.peerState {
      wait.state.peerState = .gone(loss, at: .zero + (time - origin))
    }
    return wait
  }
}

/// The waits that may explain a failure, the most telling first.
package struct FailureWaits: Sendable {
  package let time: Instant
  package let node: Int
  /// Nil for a service's own program.
  package let command: Int?
  package let waits: [Wait]

  package init(time: Instant, node: Int, command: Int?, waits: [Wait]) {
    (self.time, self.node, self.command, self.waits) = (time, node, command, waits)
  }
}

extension TestRecord {
  /// Nil if Eddy has not looked for waits at this failure.
  package func waits(at time: Instant, node: Int, command: Int?) -> [Wait]? {
    failureWaits.first { $0.time == time && $0.node == node && $0.command == command }?.waits
  }
}
