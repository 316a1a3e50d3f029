import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ComposeServiceTests {
  @Suite(.long) struct Long {
    @Test(
      arguments: [
        ("{command: sh -c 'echo no config; exit 4'}", "no config"),
        ("{command: no-such-program}", "no-such-program"),
        (
          "{command: sleep infinity, healthcheck: {test: echo refused; false, interval: 1s}}\n"
            + "app: {command: 'true', depends_on: {client: {condition: service_healthy}}}", "3 times in a row"
        ),
        ("{command: 'true'}", "its test commands cannot run"),
      ]) func aSetUpThatFailsIsNamed(service: String, words: String) throws
    {
      let (code, text) = try ProjectFolder(services: "client: \(service)", commands: ["anytime_a": "true"])
        .simulate()
      expectNotEqual(code, 0, "\(text)")
      expectContains(text, words)
    }

    @Test(arguments: [("sys.stdout", 0, 0), ("open(os.environ['ANTITHESIS_SDK_LOCAL_OUTPUT'], 'a')", 1, 1)])
    func programsOfBinAreTheirOwnClients(file: String, error: Int, expected: Int32) throws {
      let project = try ProjectFolder(services: "")
      try project.write(
        "node.py",
        """
        #!/usr/bin/python3
        import json, os, sys
        def say(type, f, value): print(json.dumps({"eddy_operation": dict(type=type, f=f, value=value)}), file=\(file), flush=True)
        print("no message")
        if json.loads(input())["body"]["node_id"] == "n0":
            say("invoke", "write", [1, 5]); say("ok", "write", [1, 5])
            print(json.dumps({"src": "n0", "dest": "n1", "body": {"type": "written", "value": 5}}))
        else:
            value = json.loads(input())["body"]["value"]
            say("invoke", "read", [1, None]); say("ok", "read", [1, value + \(error)])
        """)
      let (code, text) = try project.eddy("simulate --bin ./node.py --node-count 2 --check lin-kv --verify")
      expectEqual(code, expected, "\(text)")
      expectContains(text, "reproducible: yes")
      try expectEqual(project.lines("history.jsonl").count, 4)
    }
  }
}
