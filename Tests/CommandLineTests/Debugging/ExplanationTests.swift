import Expectations
import Skipping
import TestThreads
import Testing

/// Explanations blame only what the failure needs, and quote what says why.
@Suite(.threaded, .needsNamespaces) struct ExplanationTests {
  /// `app` adds up its restarts, and fails at 8 s if there were at least so many.
  func explain(restartsNeeded: Int, _ faults: String) throws -> String {
    let project = try ProjectFolder(
      services: """
        app: {command: [sh, /p/script], volumes: ['.:/p:ro']}
        other: {command: sleep infinity}
        """)
    try project.write(
      "script",
      """
      echo >> /starts
      until [ $(date +%S) -ge 8 ]; do sleep 1; done
      [ $(wc -l < /starts) -le \(restartsNeeded) ] || exit 1
      sleep infinity
      """)
    let (code, text) = try project.eddy("simulate compose.yaml --time-limit 10 --fault '\(faults)'")
    try requireEqual(code, 1, "\(text)")
    return text
  }

  func blamed(in text: String) -> [Substring] { text.matches(of: /\(fault (\d)\)/).map(\.1) }

  @Test func `every needed fault is listed, latest first`() throws {
    let text = try explain(restartsNeeded: 2, "kill app 1..2; pause other 2..3; kill app 4..5")
    expectEqual(blamed(in: text), ["2", "0"], "\(text)")
  }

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

  @Test func `a write that follows its fsync is pointed out`() throws {
    let project = try ProjectFolder(
      services: "app: {command: [sh, /p/script], volumes: ['.:/p:ro', 'data:/data']}")
    try project.write(
      "script",
      "cd /data; [ -e new ] && exec test -s new; sleep 1; : > tmp; sync tmp; echo late >> tmp; mv tmp new; sync .; sleep 9"
    )
    let text = try project.eddy("simulate compose.yaml --fault 'power-loss app 2..3'").text
    expectContains(text, "came right after an fsync of `/data/tmp` had ended")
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
