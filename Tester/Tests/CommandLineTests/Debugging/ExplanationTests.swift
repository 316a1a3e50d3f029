import TesterSupport
import Testing

/// Explanations blame only what the failure needs, and quote what says why.
@Suite(.threaded, .needsNamespaces) struct ExplanationTests {
  @Test(arguments: [true, false]) func `a panic is quoted before a long stack trace`(isService: Bool) throws {
    let crash =
      "sleep 1; echo 'panic: the index is damaged'; for i in $(seq 500); do echo \"  frame $i\"; done; exit 2"
    let project = try ProjectFolder(
      services: "client: {command: \(isService ? "/p/crash" : "sleep infinity"), volumes: ['.:/p:ro']}",
      commands: ["singleton_driver_crash": isService ? "sleep 5" : crash])
    try project.writeScript("crash", crash)
    let text = try project.simulate("--junit junit.xml").text
    expectContains(text, "it started.\n  | panic: the index is damaged\n")
    expectContains(text, "frame 500")
    try expectContains(project.text(of: "junit.xml"), "Output: panic: the index is damaged")
  }

  @Test(arguments: ["\\n", ""]) func `an error follows the output that precedes it`(end: String) throws {
    let project = try ProjectFolder(services: "app: {command: [sh, /p/script], volumes: ['.:/p:ro']}")
    try project.write(
      "script", "for i in $(seq 30); do echo step $i; done; printf 'no database\(end)' >&2; exit 1")
    let text = try project.eddy("simulate compose.yaml").text
    expectContains(text, "  | step 30\n  | no database\n")
  }

  @Test(
    arguments: [
      ("echo 'OSError: retrying'; sleep 5; seq 12; echo FAIL; seq 3; exit 1", "3")
    ])
  func `a handled exception is not the reason of a failure`(script: String, reason: String) throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}", commands: ["singleton_driver_check": script])
    let text = try project.simulate("--junit junit.xml").text
    expectLacks(text, "OSError")
    expectEqual(text.contains("| FAIL"), script.contains("FAIL"), "\(text)")
    let junit = try project.text(of: "junit.xml").replacing("&apos;", with: "'").replacing("&#39;", with: "'")
    expectContains(junit, "Output: \(reason)")
  }

  @Test func `a later exception does not hide the fatal error of a killed program`() throws {
    let script = "echo 'Fatal Python error: Segmentation fault'; echo 'OSError: x'; seq 12; kill -SEGV $$"
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}", commands: ["singleton_driver_check": script])
    let text = try project.simulate("--junit junit.xml").text
    expectContains(text, "| Fatal Python error")
    try expectContains(project.text(of: "junit.xml"), "Output: Fatal Python error")
  }

  /// A lin-kv node in which n0 has the data. `forward` is what another node does with a message.
  func simulate(forward: String, _ flags: String) throws -> String {
    let project = try ProjectFolder(services: "")
    try project.write(
      "node.py",
      """
      #!/usr/bin/env python3
      import itertools, json, sys, time
      ids, data, start = itertools.count(1), {}, time.monotonic()
      def send(dest, **body):
          print(json.dumps({"src": me, "dest": dest, "body": {**body, "msg_id": next(ids)}}), flush=True)
      def execute(op):
          reply = {"type": op["type"] + "_ok", "in_reply_to": op["msg_id"]}
          if op["type"] == "write":
              data[op["key"]] = op["value"]
          elif op["type"] != "init" and not data.get(op["key"]):
              reply.update(type="error", code=20)
          elif op["type"] == "read":
              reply["value"] = data[op["key"]]
          elif op["type"] == "cas":
              reply.update(type="error", code=22)
          return reply
      for line in sys.stdin:
          message = json.loads(line)
          me, src, body = message["dest"], message["src"], message["body"]
          if body["type"] == "init": send(src, **execute(body))
      \(forward)
      """)
    return try project.shell(
      "rm compose.yaml; eddy simulate -w lin-kv --bin node.py --node-count 2 --concurrency 2n --seed 1 \(flags)"
    ).text
  }

  @Test func `one-way messages between working nodes are no deadlock`() throws {
    let forward = """
          elif time.monotonic() < start + 0.5: pass
          elif body["type"] == "forward": send(src, type="result", client=body["client"], result=execute(body["op"]))
          elif body["type"] == "result": send(body["client"], **body["result"])
          elif me == "n0": send(src, **execute(body))
          else: send("n0", type="forward", client=src, op=body)
      """
    let text = try simulate(forward: forward, "--rate 40 --time-limit 5")
    expectContains(text, "Invalid:")
    expectLacks(text, "deadlock")
  }
}
