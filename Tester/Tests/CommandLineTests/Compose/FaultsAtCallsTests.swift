import Foundation
import TesterSupport
import Testing

/// Faults that start at the system calls of services, or at their restarts.
@Suite(.threaded, .needsNamespaces) struct FaultsAtCallsTests {
  /// The script runs one second after the first start of `db`. Each restart lists the volume.
  private func makeProject(_ script: String) throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        db: {command: /p/db, volumes: ['.:/p:ro', 'data:/data']}
        client: {command: sleep 4}
        """)
    try project.writeScript(
      "db",
      """
      if [ -e /data/old ]; then echo '[found]' /data/*; exec sleep infinity; fi
      : > /data/old
      sleep 1
      \(script)
      exec sleep infinity
      """)
    return project
  }

  static let calls: [(String, String, String)] = [
    ("mkdir#2", "mkdir /data/a /data/b /data/c", "mkdir /data/b"),
    ("unlink", "touch /data/{c,a,b}; rm /data/{c,a,b}", "unlink /data/c"),
    ("send", "touch /data/{a,b}; echo x > /dev/udp/client/9; touch /data/c", "send to client"),
  ]

  @Test(arguments: calls) func aKillFallsRightAfterItsCall(event: String, script: String, call: String) throws
  {
    let project = try makeProject(script)
    let (code, text) = try project.eddy(
      "simulate . --until client --fault 'on \(event) in db: kill it for 1'")
    expectEqual(code, 0, "\(text)")
    try expectContains(project.log("db"), "[found] /data/a /data/b /data/old")
    try expectContains(project.text(of: "store/latest/history.jsonl"), call)
  }

  @Test func aFaultCanFollowARestart() throws {
    let project = try makeProject("true")
    let (code, text) = try project.eddy(
      "simulate . --until client --fault 'kill db 1..1.5; on restart#1 after 0.5: kill it for 0.5'")
    let restarts: [String] = try project.log("db").filter { $0.hasPrefix("[found]") }
    expectEqual(code, 0, "\(text)")
    expectEqual(restarts.count, 2, "\(text)")
  }

  @Test func kindsOfPartitionDoNotApply() throws {
    let flags = "simulate . --until client --nemesis partition --partitions one --at-calls 1"
    let project = try makeProject("true")
    let text = try project.eddy(flags).text
    expectContains(text, "--partitions requires --nemesis partition without --at-calls")
  }

  @Test func theAdviceNamesEachFaultThatCanStartAtACall() throws {
    let text = try makeProject("true").eddy("simulate . --until client --nemesis loss --at-calls 1").text
    expectContains(text, "--nemesis kill, power-loss, stop, recreate, pause, partition or stall")
  }

  static let rejections: [(String, String)] = [
    ("simulate -w echo --nemesis stall", "require --bin or a Compose file"),
    ("simulate -w echo --fault 'on fsync: kill it'", "require --bin or a Compose file"),
    ("simulate -w echo --nemesis kill --at-calls 0.1", "built-in nodes make no system calls"),
    ("test -w echo --nemesis stall", "require virtual time"),
    ("simulate -w echo --bin /bin/cat --nemesis kill --at-calls 0.1 --no-heal", "--no-heal cannot keep"),
  ]

  @Test(arguments: rejections) func theyAreRejectedWhereTheyCannotWork(command: String, reason: String) throws
  {
    let (code, text) = try ProjectFolder(services: "").eddy(command)
    expectEqual(code, 254, "\(text)")
    expectContains(text, reason)
  }
}
