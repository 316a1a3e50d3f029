import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension LeadTests {
  @Suite(.long) struct Long {
    private let suite = LeadTests()

    @Test func aChallengeWithoutACauseShowsASmallRunAndItsPage() throws {
      let folder = try suite.counter()
      let (code, text) = try folder.eddy("challenge 4 --bin ./node.py --simulate --seeds 1..1")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "has 3 nodes, 3 clients, 5 operations, no faults")
      expectEqual(text.split(separator: "\n").count { $0.contains(" → ok") }, 5, "\(text)")
      let page = try require(text.firstMatch(of: /Page: (.*)/)).1
      try expectContains(folder.text(of: String(page)), "a smaller version of the run")
      let command = try require(text.firstMatch(of: /To replay that run: (.*)/)).1
      try expectContains(folder.shell(String(command)).text, "3 of 3 final reads returned a wrong sum")
    }

    @Test(arguments: ["writes > 0", "writes == 2"])
    func aNodeThatFailsRequestsGetsOneSmallRun(condition: String) throws {
      let folder = try suite.counter()
      try folder.write(
        "node.py",
        """
        #!/usr/bin/python3 -S
        import json, sys
        data = {}
        def run(step):
            if step[0] == "w": data[step[1]] = step[2]
            return step[:2] + [data.get(step[1])]
        for message in map(json.loads, sys.stdin):
            body = message["body"]
            writes = sum(step[0] == "w" for step in body.get("txn", []))
            if body["type"] == "init": reply = {"type": "init_ok"}
            elif \(condition): reply = {"type": "error", "code": 11}
            else: reply = {"type": "txn_ok", "txn": list(map(run, body["txn"]))}
            reply["in_reply_to"] = body["msg_id"]
            print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)

        """)
      try folder.shell("chmod +x node.py")
      let (code, text) = try folder.eddy("challenge 6a --bin ./node.py --simulate --seeds 1..1")
      expectEqual(code, 1, "\(text)")
      expectEqual(text.ranges(of: "The smallest run found").count, 1, "\(text)")
    }

    @Test func aStormRunsOnce() throws {
      let folder = try suite.folder(
        initial: "[]", update: "[body['message']]",
        merge: "[send(node, body) for node in others] and state", field: "messages")
      let (code, text) = try folder.eddy("challenge 3b --bin ./node.py --simulate --seeds 1..1 --verbose")
      expectEqual(code, 255, "\(text)")
      expectContains(text, "keep sending each other the same messages")
      expectLacks(text, "Replaying")
    }
  }
}
