import EddyNode
import EddyTiming
import TestSupport
import Testing

@testable import EddyWorkloads

@Suite(.threaded) struct GossipMessageTests {
  @Test func everyFieldSurvivesTheWire() throws {
    var log = GossipLog()
    for incarnation in 0..<20 {
      _ = log.append(.null, origin: log.index(of: Origin(node: 1, incarnation: incarnation)))
    }
    let status = GossipMessage.Status(
      has: log.versions, isPending: true, unreached: [0, 2], isCatchingUp: true, isLeaving: true)
    let origin = Origin(node: 0, incarnation: 5)
    let message = GossipMessage(
      incarnation: 7, stamp: .zero + .microseconds(123_456), status: status,
      runs: [
        .init(origin: origin, first: 2, count: 2, values: [RawJSON(17), RawJSON(19)]),
        .init(origin: origin, first: 4, count: 3, isSuperseded: true),
        .init(origin: origin, first: 7, count: 1, values: [RawJSON(23)]),
        .init(origin: origin, first: 8, count: 1),
      ],
      echo: (9, .zero + .microseconds(99), .microseconds(5)), asks: true, isRound: true,
      nextFlush: .milliseconds(350), since: .zero + .microseconds(88))
    var writer = JSONWriter()
    writer.object {
      $0.field("src", "n1")
      $0.field("dest", "n2")
      $0.field("body") {
        $0.object { body in
          body.field("type", "gossip")
          message.write(to: &body, log) { _ in true }
        }
      }
    }
    let read = try GossipMessage(Message(parsing: writer.bytes), to: 9, nodes: 3, &log)
    expectEqual("\(read)", "\(message)")
  }

  /// A node must not trap, whatever a peer of another version, or one gone mad, sends it.
  @Test(arguments: [
    #""unreached":7"#, #""entries":7"#, #""has":[1,1]"#, #""has":["x",1,1]"#,
    #""at":9223372036854775807"#, #""at":-9223372036854775808"#, #""since":9223372036854775807"#,
    #""echo":[1,9223372036854775807,0]"#, #""echo":[1,0,-9223372036854775808]"#, #""echo":[-1,0,0]"#,
    #""next":9223372036854775807"#, #""next":-1"#, #""entries":[[2,1,0,17]]"#,
    #""entries":[[1,1,9223372036854775807,17]]"#,
    #""entries":[[1,1,-1,17]]"#, #""entries":[[1,-1,0,17]]"#, #""from":9223372036854775807"#,
    #""forgotten":[[1,1,0,9223372036854775807]]"#, #""forgotten":[[1,1,0,-1]]"#, #""tree":[0]"#,
    #""tree":[1,0]"#, #""tree":[-1,-1]"#, #""tree":[-1,1]"#, #""tree":[-1,2]"#, #""has":[-1,1,1]"#,
    #""has":[1,1,9223372036854775807]"#,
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
