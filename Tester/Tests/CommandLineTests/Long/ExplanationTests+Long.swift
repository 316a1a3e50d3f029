import TesterSupport
import Testing

@testable import CommandLineTests

extension ExplanationTests {
  @Suite(.long) struct Long {
    private let suite = ExplanationTests()

    /// `app` adds up its restarts, and fails at 8 s if there were at least so many.
    private func explain(restartsNeeded: Int, _ faults: String) throws -> String {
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

    private func blamed(in text: String) -> [Substring] { text.matches(of: /\(fault (\d)\)/).map(\.1) }

    @Test func `one of two sufficient faults is blamed`() throws {
      let text = try explain(restartsNeeded: 1, "kill app 1..2; pause other 2..3; kill app 4..5")
      expectEqual(blamed(in: text), ["0"], "\(text)")
      expectContains(text, "Cause: app was down")
    }

    @Test(
      arguments: [
        ("echo 'OSError: ignored'; seq 12; kill -SEGV $$", "12"),
        ("echo 'PUT /k: 412 Precondition failed'; sleep 5; echo ok; echo 'FAIL: lost'; exit 1", "FAIL: lost"),
        (
          #"printf 'panic: nil\n[signal SIGSEGV]\n\ngoroutine 1:\nmain.main()\n\t/x.go:3\n'; exit 2"#,
          "panic: nil"
        ),
        (
          "echo \"thread 'main' panicked at a.rs:4:5:\"; echo empty; exit 101",
          "thread 'main' panicked at a.rs:4:5: empty"
        ),
        (
          #"printf 'KeyError: 1\nTraceback (most recent call last):\n  File a\ndb.Violation: twice\n'; exit 1"#,
          "db.Violation: twice"
        ),
      ])
    func `a handled exception is not the reason of a failure`(script: String, reason: String) throws {
      try suite.`a handled exception is not the reason of a failure`(script: script, reason: reason)
    }

    @Test(
      arguments: ["the file /data/db/object is empty", "cannot parse db/object.", "bad magic in 'object'"])
    func `the lost file is the one that the output mentions`(message: String) throws {
      let project = try ProjectFolder(
        services: "app: {command: [sh, /p/script], volumes: ['.:/p:ro', 'data:/data']}")
      try project.write(
        "script",
        """
        cd /data
        if [ -e /started ]; then [ -s db/object ] || { echo "\(message)"; exit 1; }; exit; fi
        touch /started; mkdir db; printf 12 > counter; sync counter; sleep 1
        echo content > db/object; printf '\\1' >> counter; echo x > other; sync other; sleep 100
        """)
      let text = try project.eddy("simulate compose.yaml --fault 'power-loss app 2..3'").text
      expectContains(text, "app did not fsync `/data/db/object`")
    }

    @Test func `the body of an HTTP request has the request's label`() throws {
      let project = try ProjectFolder(
        services: """
          server: {command: python3 -S -m http.server 8000}
          client: {command: [bash, /p/script], volumes: ['.:/p:ro']}
          """)
      try project.write(
        "script",
        #"sleep 1; exec 3<>/dev/tcp/server/8000; /bin/printf 'POST /pay HTTP/1.1\r\n' >&3; sleep 1; echo 1 >&3; sleep 1"#
      )
      _ = try project.eddy("simulate compose.yaml --until client")
      try expectEqual(project.lines("messages.jsonl").count { $0.contains(#""type":"POST /pay body""#) }, 1)
    }

    @Test func `a partition is not the cause of what also happens without it`() throws {
      let forward = """
            elif me == "n0": send(src, **execute(body))
            elif "in_reply_to" not in body: send("n0", **body)
        """
      let text = try suite.simulate(
        forward: forward, "--rate 10 --latency 5 --time-limit 3 --fault 'partition n0|n1 0..1' --liveness 3")
      expectContains(text, "The node sent the client nothing between that reply and the timeout")
      expectLacks(text, "(partition)")
      expectLacks(text, "`read`.")
    }

    @Test func `every needed fault is listed, latest first`() throws {
      let text = try explain(restartsNeeded: 2, "kill app 1..2; pause other 2..3; kill app 4..5")
      expectEqual(blamed(in: text), ["2", "0"], "\(text)")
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
  }
}
