import TesterSupport
import Testing

/// A run starts again if a call of eddy-ctl or a report of the setup needs what it lacks.
@Suite(.threaded, .needsNamespaces) struct SecondStartTests {
  let simulate = "eddy simulate compose.yaml --verbose --run 'client: /run.sh'"
  /// Succeeds only in a start without the inactive services, where no host has this address.
  private let lacksSpare: String = "! { : </dev/tcp/10.0.0.3/1; } 2>&1 | grep -q refused"

  func makeProject(_ script: String, volume: String = "'data:/data'") throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        db: {command: sh -c 'echo x > /data/file; exec sleep infinity', volumes: [\(volume)], tmpfs: /t}
        spare: {command: /spare.sh, profiles: [x], depends_on: [cache], volumes: ['./spare:/spare.sh:ro']}
        cache: {command: sleep infinity, profiles: [y], volumes: [/cache]}
        client: {command: sleep infinity, volumes: ['./run:/run.sh:ro']}
        """)
    try project.writeScript("run", script)
    try project.writeScript("spare", "exec sleep infinity")
    return project
  }

  func lines(with words: String, in text: String) -> [Substring] {
    text.split(separator: "\n").filter { $0.contains(words) }
  }

  @Test func `a comment does not change a run`() throws {
    let script = "getent hosts db"
    let project = try makeProject(script)
    let plain = try project.shell("\(simulate) --seed 1")
    try project.writeScript("run", "# This test uses neither eddy-ctl nor a power-loss.\n\(script)")
    let commented = try project.shell("\(simulate) --seed 1 --no-disk")
    expectEqual(plain.code, 0, "\(commented.text)")
    expectEqual(commented.code, 0, "\(commented.text)")
    expectEqual(lines(with: "digest:", in: plain.text), lines(with: "digest:", in: commented.text))
  }

  @Test(arguments: [
    ("eddy-ctl fault 'power-loss db'; exit", 2 << 20, "disk"),
    ("c=eddy f=power; $c-ctl fault $f-loss db", 0, "disk"),
    ("c=eddy; $c-ctl up -d spare && $c-ctl ps -q | grep -q cache", 0, "profiles"),
  ])
  func `a call gets what it needs`(script: String, padding: Int, need: String) throws {
    let project = try makeProject(script + "\n#" + String(repeating: "x", count: padding))
    let (code, text) = try project.shell(simulate)
    expectEqual(code, 0, "\(text)")
    expectLacks(text, "No faults were requested")
    expectEqual(lines(with: "Starting again with --ctl-needs \(need).", in: text).count, 1, "\(text)")
    expectEqual(text.contains("services not started"), need != "profiles", "\(text)")
  }

  @Test func `a call that needs nothing changes nothing`() throws {
    let project = try makeProject("eddy-ctl restart -t 0 db && eddy-ctl down -t 0 db")
    let (code, text) = try project.shell(simulate)
    expectEqual(code, 0, "\(text)")
    expectLacks(text, "Starting again")
    expectLacks(text, "No faults were")
  }

  @Test(arguments: ["always early false", "eddy-ctl stop nobody"])
  func `a finding before the call is reported`(finding: String) throws {
    // Only a start without the call's need has the finding.
    let project = try makeProject("\(lacksSpare) && \(finding)\neddy-ctl up -d spare")
    let (code, text) = try project.shell(simulate)
    expectEqual(code, finding.hasPrefix("always") ? 1 : 2, "\(text)")
    expectLacks(text, "Starting again")
    for words in ["the run ended at `eddy-ctl up -d spare`", "add --ctl-needs profiles."] {
      expectContains(text, words)
    }
  }

  @Test func `what the end at a call leaves unread is no finding`() throws {
    let project = try makeProject(
      """
      read() { operation invoke read null; operation ok read "$1"; }
      operation invoke add 1; operation ok add 1; sleep 1; read '[]'
      c=eddy; $c-ctl up -d spare; sleep 1; read '[1]'
      """)
    let (code, text) = try project.shell("\(simulate) --check g-set")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "Starting again")
  }

  @Test func `a known failure does not end the test at the call`() throws {
    let project = try makeProject("\(lacksSpare) && always early false\neddy-ctl up -d spare")
    let known = #"x-eddy: {known_failures: ['assertion "early"']}"#
    try project.write("compose.yaml", project.text(of: "compose.yaml") + known)
    let (code, text) = try project.shell(simulate)
    expectEqual(code, 0, "\(text)")
    expectContains(text, #"the last start does not have: assertion "early""#)
  }

  @Test(arguments: [true, false])
  func `only a command may fail before a late report of the setup`(isCommand: Bool) throws {
    let project = try ProjectFolder(
      services:
        "db: {command: /db, volumes: [./db:/db, ./run:/run.sh], healthcheck: {test: 'true', interval: 1s}}")
    let check = "test -e /tmp/ready || always ready false"
    let report = #"touch /tmp/ready; say '{"anti''thesis_setup": "complete"}'"#
    try project.writeScript(
      "db",
      "sleep 20; \(isCommand ? "" : "test -e /tmp/ran && always alone false")\n\(report); sleep infinity")
    try project.writeScript("run", "touch /tmp/ran; \(check); sleep 30")
    let (code, text) = try project.shell("eddy simulate compose.yaml --run 'db: /run.sh'")
    expectEqual(code, isCommand ? 0 : 1, "\(text)")
    expectEqual(text.contains("Starting again"), isCommand, "\(text)")
    #expect(
      text.contains(isCommand ? #"does not have: assertion "ready""# : "--awaits-setup true"), "\(text)")
  }

  @Test(arguments: ["--exec 0.5:spare:true", "--fault 'kill spare 0.5..1'", "--disk"])
  func `a flag can rely on an inactive service`(flag: String) throws {
    let project = try makeProject(
      "c=eddy; $c-ctl up -d spare; sleep 2", volume: "{type: tmpfs, target: /data}")
    let (code, text) = try project.shell("\(simulate) \(flag)")
    expectEqual(code, 0, "\(text)")
    expectLacks(text, "Starting again")
  }
}
