import EddyNode
import EddyRegistry
import EddyTiming
import TestSupport
import Testing

/// Two processes of a node with the same `--seed` and the same uptime must not be taken for each other.
@Suite(.threaded) struct ProcessNameTests {
  @Test(arguments: [
    ("unique-ids", #""type":"generate""#, "generate_ok"),
    ("broadcast", #""type":"broadcast","message":1"#, "gossip"),
    ("lin-kv", #""type":"append_entries","term":1,"after":[0,0],"entries":[],"commit":0,"at":1"#, "commands"),
    ("kafka", #""type":"list_committed_offsets","keys":[]"#, "lin-kv"),
  ])
  func `their messages differ`(workload: String, body: String, marker: String) throws {
    let handler = try require(HandlerRegistry.factory(workload, arguments: []))
    let lines = try [1, 2].map { (entropy: UInt64) in
      let node = Node(handler(), seed: 1)
      node.entropy = entropy
      for body in [
        #""type":"init","node_id":"n0","node_ids":["n0","n1"]"#, #""type":"write","key":0,"value":0"#, body,
      ] {
        node.receive(#"{"src":"n1","dest":"n0","body":{"msg_id":1,\#(body)}}"#, at: .zero)
      }
      node.fireTimers(at: .zero + .milliseconds(1))
      var output = ""
      node.drainOutput { output += String(decoding: $0, as: UTF8.self) }
      return try require(output.split(separator: "\n").first { $0.contains(marker) }, "\(output)")
    }
    expectNotEqual(lines[0], lines[1])
  }
}
