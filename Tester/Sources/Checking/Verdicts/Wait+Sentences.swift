package import EddyHistory
import EddyTiming

extension Wait {
  /// Who waits for what, and what has become of the other side.
  ///
  /// - Parameter request: The last request on the connection.
  package func sentences(nodes: [String], request: (label: String?, message: Int)? = nil) -> [String] {
    let (own, peer): (String, String) = (nodes[state.node], nodes[state.peer])
    let who: String = thread.isEmpty ? own : "\(own) (thread `\(thread.visible(limit: 40))`)"
    guard state.need != .lock else {
      return [
        "\(who) has been waiting for a lock on `\(file.visible(limit: 120))` since \(state.since.seconds).",
        "Process `\(holder.visible(limit: 40))` of \(peer) holds a lock on that file.",
      ]
    }
    var last: String = ""
    if let (label, message) = request {
      let name: String = label.map { "`\($0.visible(limit: 60))`" } ?? "in an unknown protocol"
      last = "; the last request on it was \(name) (message \(message))"
    }
    if state.backlog > 0 { last += "; \(own) has yet to accept \(state.backlog.counted("connection"))" }
    return ["\(who) \(activity(with: peer)).", "\(fate(at: peer))\(last)."]
  }

  private func activity(with peer: String) -> String {
    let connection: String =
      (count > 1 ? "one of \(count.grouped) such connections" : "its connection")
      + (state.isServer ? " from \(peer)" : " to \(peer):\(state.port)")
    let since: String = state.since.seconds + (state.since < .zero ? " (during setup)" : "")
    let verb: String = state.need == .room ? "writing to" : "reading"
    let keepAlive: String = state.keepAlive.map { "with keepalive after \($0.short)" } ?? "without keepalive"
    // Keepalive does not help against a peer that is alive.
    let idle: String =
      "\(state.need == .room ? "full" : "silent") since \(since)\(isHalfOpen ? ", \(keepAlive)" : "")"
    switch state.manner {
    case .blocked(nil):
      let rest: String = !isHalfOpen ? "" : state.keepAlive == nil ? " or keepalive" : ", and \(keepAlive)"
      return "has been \(verb) \(connection) since \(since), without a socket timeout\(rest)"
    case .blocked(let timeout?):
      return "is \(verb) \(connection) with a timeout of \(timeout.short); it has been \(idle)"
    case .polled: return "is polling \(connection), which has been \(idle)"
    case .abandoned(let time): return "wrote to \(connection) at \(since), and closed it \(time.short) later"
    }
  }

  private func fate(at peer: String) -> String {
    switch state.peerState {
    case .gone(.powerLoss, let time): "\(peer) forgot that connection in its power loss at \(time.seconds)"
    case .gone(.newContainer, let time):
      "\(peer) forgot that connection when it was recreated at \(time.seconds)"
    case .gone(.lostClose, let time):
      "\(peer) closed that connection, but its FIN or RST was lost at \(time.seconds)"
    case .losingPackets: "That connection has lost data that TCP has yet to retransmit"
    case .unaccepted: "\(peer) has not accepted that connection"
    case .paused: "\(peer) has that connection open, but is paused"
    case .open:
      "\(peer) has that connection open, but has \(state.need == .room ? "not read its data" : "sent nothing since")"
    }
  }
}
