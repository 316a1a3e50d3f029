import EddyNode
import EddyTiming
import TestSupport
import Testing

@testable import EddyWorkloads

@Suite(.threaded) struct GossipMessageTests {
  @Test func everyFieldSurvivesTheWire() throws {
    var log = GossipLog()
    for incarnation in 0..<20 {
      log.append(.null, origin: log.index(of: Origin(node: 1, incarnation: incarnation)))
    }
    let message = GossipMessage(
      incarnation: 7, stamp: Instant(microseconds: 123_456), vector: VectorListing(of: log),
      flags: [.ask, .missing, .round, .pending, .urgent, .leaving, .behind],
      echo: .init(incarnation: 9, stamp: Instant(microseconds: 99), held: .microseconds(5)),
      nextRound: .init(delay: .milliseconds(350), lead: .microseconds(8)), unreached: [0, 2],
      entries: [
        .init(
          origin: Origin(node: 0, incarnation: 5), first: 2, count: 2, values: [RawJSON(17), RawJSON(19)]),
        .init(origin: Origin(node: 0, incarnation: 5), first: 4, count: 3, successors: .sameOrigin),
        .init(origin: Origin(node: 0, incarnation: 5), first: 7, count: 1, values: [RawJSON(23)]),
      ],
      tree: .star(3), cluster: 5, isBacklog: true, snapshot: [1, 2, 3],
      skipped: RangeListing([2..<4, 6..<7].map { EntryRange(origin: 3, numbers: $0) }, of: log))
    var writer = JSONWriter()
    writer.object {
      $0.field("src", "n1")
      $0.field("dest", "n2")
      $0.field("body") {
        $0.object { body in
          body.field("type", "gossip")
          message.writeState(to: &body)
          message.entries.write(to: &body)
        }
      }
    }
    try expectEqual(GossipMessage(Message(parsing: writer.bytes), nodes: 3), message)
  }

  @Test func aPeerWithTheOldFormatIsNamedOnce() {
    let node = Node(Broadcast(), seed: 1)
    node.receive(
      #"{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}}"#,
      at: .zero)
    for fields in [#""at":1,"parent":0,"route":[0,1,0],"reply":true"#, #""fragment":[1,0,3],"data":"e30=""#] {
      node.receive(
        #"{"src":"n1","dest":"n0","body":{"type":"gossip","incarnation":82,\#(fields)}}"#, at: .zero)
    }
    let log = node.takeLog()
    expectEqual(log.count, 1, "\(log)")
    expectEach(log, "\(log)") { $0.contains("upgrade the cluster") && $0.contains("n1") }
  }

  /// A node must not trap, whatever a peer of another version, or one gone mad, sends it.
  @Test(arguments: [
    #""unreached":[5]"#, #""unreached":[-1]"#, #""entries":7"#, #""has":[1,1]"#, #""has":["x",1,1]"#,
    #""at":9223372036854775807"#, #""at":-9223372036854775808"#,
    #""echo":[1,9223372036854775807,0]"#, #""echo":[1,0,-9223372036854775808]"#,
    #""next":[9223372036854775807,0]"#, #""next":[0,9223372036854775807]"#,
    #""next":[0,-9223372036854775808]"#, #""entries":[[2,1,0,17]]"#,
    #""entries":[[1,1,9223372036854775807,17]]"#,
    #""entries":[[1,1,-1,17]]"#, #""entries":[[1,-1,0,17]]"#, #""incarnation":9223372036854775807"#,
    #""echo":[-1,0,0]"#,
    #""forgotten":[[1,1,0,9223372036854775807]]"#, #""forgotten":[[1,1,0,-1]]"#, #""tree":[0]"#,
    #""tree":[1,0]"#, #""tree":[-1,-1]"#, #""tree":[-1,2]"#, #""has":[-1,1,1]"#,
    #""has":[1,1,9223372036854775807]"#, #""counts":[-1]"#, #""more":1,"snapshot":[2,1,1]"#,
    #""skip":[[1]]"#, #""skip":[[1,1,5,4]]"#, #""skip":[[2,1,0,1]]"#, #""skip":[[1,1,0,1,2]]"#,
  ])
  func numbersBeyondReasonAreRefused(field: String) throws {
    let node = ScriptedNode(Broadcast())
    guard case .object(let strange) = try JSONValue(parsing: "{\(field)}") else { return }
    ScriptedPeer("n1").say(strange, to: node)
    try expectEqual(node.take("error")?.integer("code"), 12)
    node.advance(by: .seconds(5))
    node.receive("read")
    try expectEqual(node.take("read_ok")?.value("messages"), [])
  }
}
