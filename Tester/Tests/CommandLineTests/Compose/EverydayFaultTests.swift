import TesterSupport
import Testing

/// The faults `stop`, `reset` and `split` in Compose tests.
@Suite(.threaded, .needsNamespaces) struct EverydayFaultTests {
  @Test func `services are stopped as by docker stop`() throws {
    let project = try ProjectFolder(
      services: """
        handler: {command: /p/handler, volumes: ['.:/p:ro'], stop_signal: SIGUSR1}
        bare: {command: sleep infinity, stop_grace_period: 7s}
        wrapped: {command: sleep infinity, init: true}
        client: {command: sleep 3}
        """)
    try project.writeScript("handler", "trap 'echo drained; exit 0' USR1; sleep infinity & wait")
    let (code, text) = try project.eddy(
      "simulate . --until client --fault 'stop handler 1..2; stop bare 1..2; stop wrapped 1..2'")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "bare ignored its stop signal")
    expectLacks(text, "shut down")
    let log = try project.text(of: "store/latest/node-logs/handler.log")
    expectContains(log, "drained")
    // The test waits for the end of the grace period, although the client has exited.
    let restarts = try project.lines("history.jsonl").filter { $0.contains("start-terminated") }
    for (service, second) in [("handler", 2), ("wrapped", 2), ("bare", 8)] {
      let line: String = restarts.first { $0.contains(service) } ?? ""
      expectContains(line, "\"time\":\(second)000000000", "\(restarts)")
    }
  }

  @Test func `a stop names the service's own signal`() throws {
    let project = try ProjectFolder(
      services: """
        slow: {command: sh -c 'trap true USR1; while sleep 1; do true; done', stop_signal: SIGUSR1}
        broken: {command: sh -c 'trap "exit 3" HUP; sleep infinity & wait', stop_signal: SIGHUP}
        bare: {command: sleep infinity, stop_signal: SIGINT}
        client: {command: sleep 3}
        """)
    let text: String = try project.eddy(
      "simulate . --until client --fault 'stop slow 1..2; stop bare,broken 1..2'"
    ).text
    for part in [
      "10 s of SIGUSR1", "shut down after SIGHUP (exit status 3).\n", "ignored its stop signal SIGINT",
    ] {
      expectContains(text, part)
    }
    let report: String = try project.text(of: "store/latest/index.html")
    expectContains(report, "stopped with SIGUSR1")
    expectLacks(report, "SIGTERM")
  }

  /// The client takes one read for the whole reply.
  func download(of count: Int, fault: String) throws -> String {
    let project = try ProjectFolder(
      services: """
        server: {command: python3 -S /p/server.py, volumes: ['.:/p:ro']}
        client: {command: /p/client, volumes: ['.:/p:ro']}
        """)
    try project.write(
      "server.py",
      """
      import _socket, os
      listener = _socket.socket()
      listener.bind(("", 9000))
      listener.listen()
      while True:
          os.write(listener._accept()[0], b"x" * \(count))
      """)
    try project.writeScript(
      "client", "sleep 2; test $(dd bs=64k count=1 </dev/tcp/server/9000 | wc -c) = \(count)")
    return try project.eddy("simulate . --until client --seed 1 --latency 50 --fault '\(fault) 100% 0..'")
      .text
  }

  @Test func `a split without a long write has no effect`() throws {
    let text = try download(of: 100, fault: "split")
    expectContains(text, "Unknown")
    expectContains(text, "1,448")
  }

  @Test(arguments: ["simulate", "test"]) func `a reset requires simulated TCP`(command: String) throws {
    let (code, text) = try ProjectFolder(services: "").eddy("\(command) -w echo --nemesis reset")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "the fault reset")
  }
}
