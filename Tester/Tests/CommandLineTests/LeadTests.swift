import Foundation
import TesterSupport
import Testing

/// Learners' mistakes that need more than a verdict.
@Suite(.threaded, .needsPtrace) struct LeadTests {
  /// Each node sends its state to the others twice a second, and takes theirs with `merge`.
  func folder(initial: String, update: String, merge: String, field: String) throws -> ProjectFolder {
    let folder = try ProjectFolder(services: "")
    try folder.write(
      "node.py",
      """
      #!/usr/bin/python3 -S
      import json, os, select, time
      state, me, others, rest, due = \(initial), None, [], b"", 0
      def send(node, body): print(json.dumps({"src": me, "dest": node, "body": body}), flush=True)
      while True:
          if time.monotonic() >= due:
              due = time.monotonic() + 0.5
              for node in others: send(node, {"type": "state", "state": state})
          if not select.select([0], [], [], max(0, due - time.monotonic()))[0]: continue
          *lines, rest = (rest + (os.read(0, 65536) or os._exit(0))).split(b"\\n")
          for message in map(json.loads, lines):
              me, body = message["dest"], message["body"]
              if body["type"] == "state":
                  state = \(merge)
                  continue
              if body["type"] == "init": others = [node for node in body["node_ids"] if node != me]
              if body["type"] in ("add", "broadcast"): state += \(update)
              reply = {"\(field)": state} if body["type"] == "read" else {}
              send(message["src"], {**reply, "type": body["type"] + "_ok", "in_reply_to": body["msg_id"]})

      """)
    try folder.shell("rm compose.yaml; chmod +x node.py")
    return folder
  }

  func counter() throws -> ProjectFolder {
    try folder(initial: "0", update: "body['delta']", merge: "max(state, body['state'])", field: "value")
  }

  @Test func aValueThatItsOwnNodeForgotIsNotBlamedOnForwarding() throws {
    let folder = try folder(
      initial: "[]", update: "[body['message']]", merge: "body['state']", field: "messages")
    let text = try folder.eddy(
      "simulate -w broadcast --bin ./node.py --node-count 3 --time-limit 4 --rate 20 --latency 10 --seed 1"
    ).text
    expectContains(text, "but its own last read lacks it")
    expectContains(text, "received `state` from n")
    expectLacks(text, "No node forwarded")
  }

  @Test func aSumThatIsTooLowIsNotBlamedOnARepeatedRequest() throws {
    let folder = try counter()
    // It sends each add to its peer twice, but the peer ignores both copies.
    try folder.write(
      "node.py",
      """
      #!/usr/bin/python3 -S
      import json, sys, time
      total, adds = 0, {}
      def send(node, body): print(json.dumps({"src": me, "dest": node, "body": body}), flush=True)
      def reply(to, **fields):
          send(to["src"], {"type": to["body"]["type"] + "_ok", "in_reply_to": to["body"]["msg_id"], **fields})
      for message in map(json.loads, sys.stdin):
          me, body = message["dest"], message["body"]
          if body["type"] == "add":
              total += body["delta"]
              for _ in range(2):
                  adds[len(adds)] = message
                  send("n1" if me == "n0" else "n0", {"type": "copy", "delta": body["delta"], "msg_id": len(adds) - 1})
                  time.sleep(0.005)
          elif body["type"] == "copy_ok":
              if body["in_reply_to"] % 2: reply(adds[body["in_reply_to"]])
          elif body["type"] == "read": reply(message, value=total)
          else: reply(message)

      """)
    try folder.shell("chmod +x node.py")
    let text = try folder.eddy(
      "simulate -w g-counter --bin ./node.py --node-count 2 --time-limit 2 --latency 20 --seed 1"
    ).text
    expectContains(text, "too low")
    expectLacks(text, "repeated a request")
  }

  @Test func aRunWithoutOperationsCanBeShrunk() throws {
    let run = try counter().eddy(
      "simulate -w echo --bin /bin/false --node-count 1 --rate 0 --seed 1 --shrink")
    expectContains(run.text, "shrunk: ")
  }

  @Test func aRunWithoutACauseOffersASmallerOne() throws {
    let folder = try counter()
    let text = try folder.eddy(
      "simulate -w g-counter --bin ./node.py --node-count 2 --time-limit 1 --rate 40 --seed 1"
    ).text
    let command = try require(text.firstMatch(of: /For a smaller run: (.*)/), "\(text)").1
    #expect(command.hasSuffix("--seed 1 --shrink"), "\(command)")
  }
}
