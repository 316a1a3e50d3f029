import TesterSupport
import Testing

/// The cause of a failure names what a new container has changed.
@Suite(.threaded, .needsNamespaces) struct ContainerCauseTests {
  /// - Parameters:
  ///   - script: What the service `db` does at each start.
  ///   - keys: Its further keys.
  ///   - check: A test command for a second service, `client`.
  func expectCause(
    _ words: String, script: String = "", keys: String = "", check: String? = nil, flags: String = ""
  ) throws {
    let project = try ProjectFolder(
      services: """
        db: {command: [sh, /p/db], init: true, volumes: ['.:/p:ro', 'data:/data', /kept], \(keys)}
        \(check == nil ? "" : "client: {command: sleep infinity, volumes: ['.:/p:ro']}")
        """)
    try project.write("db", "\(script)\nexec sleep infinity")
    if let check { try project.writeScript("check", check) }
    let run: String = check == nil ? "" : "--run 'client: /p/check'"
    let (code, text) = try project.eddy("simulate . \(run) --time-limit 3 \(flags)")
    let cause: Substring = text.split(separator: "\n").first { $0.hasPrefix("Cause: ") } ?? ""
    expectEqual(code, 1, "\(text)")
    expectContains(String(cause), words, "\(text)")
  }

  @Test func `the discarded files`() throws {
    try expectCause(
      "db got a new container at 2.000 s (fault 0), which discarded `/var/lib/shop` (outside its volumes)",
      script: """
        [ -e /data/ready ] && [ ! -e /var/lib/shop/orders ] && exit 1
        mkdir -p /var/lib/shop; touch /data/ready /var/lib/shop/orders /tmp/db.pid
        """, flags: "--fault 'recreate db 1..2'")
  }

  @Test func `the version`() throws {
    try expectCause(
      "db was upgraded from `VERSION=1` to `VERSION=2` at ", script: "[ $VERSION = 1 ] || exit 1",
      keys: "environment: [VERSION=2], x-eddy: {previous: {environment: [VERSION=1]}}")
  }

  @Test func `the wiped volume`() throws {
    try expectCause(
      "db restarted without the data in its volume `/data` at 2.000 s (fault 0)",
      script: """
        [ -e /kept/ready ] && [ ! -e /data/orders ] && exit 1
        touch /kept/ready /data/orders
        """, keys: "x-eddy: {disposable_volumes: [/data]}", flags: "--fault 'wipe db 1..2'")
  }
}
