import EddyEventLoop
import Foundation
import TestSupport
import Testing

/// A process that is stopped does not know it. A leader that goes on after others were elected must not answer a read
/// by the lease that it had (etcd 20418).
@Suite(.threaded) struct StoppedLeaderTests {
  @Test func aLeaderThatWasStoppedDoesNotServeAStaleRead() throws {
    let cluster = try DaemonCluster(["lin-kv"], count: 3)
    defer { cluster.end() }
    // Some time after it is elected a leader answers reads itself.
    try cluster.write(1, at: 0)
    let old = try require(cluster.leaders.last)
    try expectEqual(cluster.read(at: old), 1)

    cluster.stop(old)
    // The others elect another, after the lease of the old one. Until then they give up requests with an error.
    try cluster.write(2, at: (old + 1) % 3)
    expectNotEqual(cluster.leaders.last, old)

    // The read is the first that the old leader sees, before any word of the new one.
    let read = cluster.send(#""type":"read","key":7"#, to: old)
    cluster.resume(old)
    try cluster.run { cluster.daemons[old].inputIsRead }
    cluster.release(old)
    try cluster.run { cluster.replies[read] != nil }
    let reply = try require(cluster.replies[read])
    #expect(reply.value == 2 || reply.code == 11, "\(reply)")
  }
}

/// Daemons whose messages to each other the test passes on.
private final class DaemonCluster {
  struct Reply {
    var type: String
    var value: Int?
    var code: Int?
  }

  let daemons: [DaemonProcess]
  /// Replies to clients by the numbers of their requests.
  private(set) var replies: [Int: Reply] = [:]
  /// Who has become leader, in this order.
  private(set) var leaders: [Int] = []
  private var taken: [Int]
  private var takenLog: [Int]
  /// The messages for a node that is stopped.
  private var held: [Int: [String]] = [:]
  private var lastRequest = 0

  init(_ arguments: [String], count: Int) throws {
    daemons = try (0..<count).map { _ in try DaemonProcess(arguments) }
    taken = Array(repeating: 0, count: count)
    takenLog = taken
    let names = (0..<count).map { "\"n\($0)\"" }.joined(separator: ",")
    for node in 0..<count {
      let id = send(#""type":"init","node_id":"n\#(node)","node_ids":[\#(names)]"#, to: node)
      try run { replies[id] != nil }
    }
  }

  /// Runs all daemons that are not stopped until `condition` holds.
  func run(until condition: () -> Bool) throws {
    while !condition() {
      for node in daemons.indices {
        try daemons[node].loop.runOnce(maximumWait: .milliseconds(1))
        try takeOutput(of: node)
      }
    }
  }

  private func takeOutput(of node: Int) throws {
    for line in daemons[node].log[takenLog[node]...] where line.contains("becomes the leader") {
      leaders.append(node)
    }
    takenLog[node] = daemons[node].log.count
    for line in daemons[node].output[taken[node]...] {
      let message = try require(try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
      let (receiver, body) = (message["dest"] as? String ?? "", message["body"] as? [String: Any] ?? [:])
      if let peer = receiver.hasPrefix("n") ? Int(receiver.dropFirst()) : nil {
        if held[peer] == nil { daemons[peer].write(line) } else { held[peer]?.append(line) }
      } else if let id = body["in_reply_to"] as? Int {
        replies[id] = Reply(
          type: body["type"] as? String ?? "", value: body["value"] as? Int, code: body["code"] as? Int)
      }
    }
    taken[node] = daemons[node].output.count
  }

  /// Sends a request, and returns its number.
  func send(_ body: String, to node: Int) -> Int {
    lastRequest += 1
    daemons[node].write(#"{"src":"c1","dest":"n\#(node)","body":{"msg_id":\#(lastRequest),\#(body)}}"#)
    return lastRequest
  }

  /// Sends a request until it is answered without an error.
  private func insist(_ body: String, at node: Int) throws -> Reply {
    while true {
      let id = send(body, to: node)
      try run { replies[id] != nil }
      if let reply = replies[id], reply.code == nil { return reply }
    }
  }

  func write(_ value: Int, at node: Int) throws {
    _ = try insist(#""type":"write","key":7,"value":\#(value)"#, at: node)
  }

  func read(at node: Int) throws -> Int? { try insist(#""type":"read","key":7"#, at: node).value }

  /// Stops a process, and keeps what others send to it.
  func stop(_ node: Int) {
    kill(daemons[node].child.id, SIGSTOP)
    held[node] = []
  }

  func resume(_ node: Int) { kill(daemons[node].child.id, SIGCONT) }

  /// Delivers what was kept.
  func release(_ node: Int) {
    for line in held.removeValue(forKey: node) ?? [] { daemons[node].write(line) }
  }

  func end() { for daemon in daemons { kill(daemon.child.id, SIGKILL) } }
}
