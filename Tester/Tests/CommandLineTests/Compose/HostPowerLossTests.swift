import TesterSupport
import Testing

/// Whether the file system of the temporary directory accepts `O_DIRECT`.
private let hasDirectIO: Bool = {
  guard let project = try? ProjectFolder(services: "") else { return false }
  let probe = try? project.shell("dd if=/dev/zero of=probe bs=4096 count=1 oflag=direct")
  return probe?.code == 0
}()

/// What a power loss does to a service's connections and to its volumes.
@Suite(.threaded, .needsNamespaces) struct HostPowerLossTests {
  // MARK: - The network

  /// Holds its connections open. It writes a file, so that a power loss affects its disk too.
  static let server = #"""
    import socket
    listener = socket.create_server(("", 9000))
    connections = []
    while True:
        connections.append(listener.accept()[0])
        with open("/data/accepted", "a") as log:
            log.write("connection\n")
    """#

  /// Connects at 1 s, and defines `report`, which prints the result or the error of a call.
  private static let clientPrelude = #"""
    import socket, time
    def report(call):
        try:
            print("result:", call())
        except socket.timeout:
            print("result: timeout")
        except OSError as error:
            print("result:", type(error).__name__)
    time.sleep(1)
    connection = socket.create_connection(("server", 9000))
    address = connection.getpeername()
    """#

  /// What the client reports when the server is down from 2 s to 8 s.
  private func results(of client: String, fault: String) throws -> [String] {
    let project = try ProjectFolder(
      services: """
        server: {command: python3 -S /p/server.py, volumes: ['.:/p:ro', 'data:/data']}
        client: {command: python3 -S /p/client.py, volumes: ['.:/p:ro']}
        """)
    try project.write("server.py", Self.server)
    try project.write("client.py", Self.clientPrelude + "\n" + client + "\n")
    let (code, text) = try project.eddy("simulate . --until client --fault '\(fault) server 2..8'")
    expectEqual(code, 0, "\(text)")
    var results: [String] = []
    for line in try project.lines("node-logs/client.log") where line.contains("result: ") {
      results.append(String(line.split(separator: " ").last ?? ""))
    }
    return results
  }

  @Test func `a read waits until data reaches the restarted host and gets a reset`() throws {
    let client = #"""
      connection.settimeout(9)
      report(lambda: connection.recv(1))
      connection.send(b"x")
      report(lambda: connection.recv(1))
      """#
    let seen = try results(of: client, fault: "power-loss")
    expectEqual(seen, ["timeout", "ConnectionResetError"])
  }

  @Test(
    arguments: [
      ("open('/tmp/state', 'w').write('1')", true)
    ])
  func `open connections do not make up for state outside the disk`(write: String, isState: Bool) throws {
    let project = try ProjectFolder(
      services: """
        server: {command: python3 -S /p/server.py, volumes: ['.:/p:ro', 'data:/data']}
        client: {command: [bash, -c, 'sleep 1; exec 3<>/dev/tcp/server/9000; sleep 3']}
        """)
    try project.write(
      "server.py",
      """
      import os, socket, time
      if not os.path.exists('/var/tmp/state'): \(write)
      listener = socket.create_server(('', 9000))
      time.sleep(99)
      """)
    let (code, text) = try project.eddy("simulate . --until client --fault 'power-loss server 2..3'")
    expectEqual(code, isState ? 2 : 0, "\(text)")
    expectEqual(text.contains("it affected no files"), isState, "\(text)")
  }

  @Test func `a host without power does not refuse a connection`() throws {
    let client = #"""
      time.sleep(2)
      report(lambda: socket.create_connection(address, timeout=2).close())
      time.sleep(7)
      report(lambda: socket.create_connection(address, timeout=2).close())
      """#
    let seen = try results(of: client, fault: "power-loss")
    expectEqual(seen, ["timeout", "None"])
  }

  @Test func `a kill closes connections at once`() throws {
    let client = #"""
      connection.settimeout(1.5)
      report(lambda: connection.recv(1))
      time.sleep(1)
      report(lambda: socket.create_connection(address, timeout=2).close())
      """#
    let seen = try results(of: client, fault: "kill")
    expectEqual(seen, ["b''", "ConnectionRefusedError"])
  }

  // MARK: - The disk

  /// A service that runs `before` in its volume at its first start, and `after` when it restarts.
  func makeProject(before: String, after: String) throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: "app: {command: [bash, -e, /p/script], volumes: ['.:/p:ro', 'data:/data']}")
    try project.write(
      "script",
      """
      cd /data
      if mkdir /booted 2> /dev/null; then
      \(before)
      sleep infinity
      fi
      \(after)
      """)
    return project
  }

  private func expectAfterPowerLoss(_ line: String, in project: ProjectFolder) throws {
    let (code, text) = try project.eddy("simulate . --fault 'power-loss app 2..3'")
    expectEqual(code, 0, "\(text)")
    let log = try project.lines("node-logs/app.log")
    expectAny(log) { $0.hasSuffix(line) }
  }

  @Test(.enabled(if: hasDirectIO, "the file system rejects O_DIRECT"))
  func `a direct write survives after an fsync of another file`() throws {
    let before = #"""
      sleep 1
      seq 10000 | dd of=direct bs=4096 count=3 iflag=fullblock oflag=direct status=none
      echo synced > unrelated
      sync unrelated
      """#
    let after = #"""
      echo "size $(wc -c < direct)"
      test "$(cksum < direct)" = "$(seq 10000 | head -c 12288 | cksum)"
      """#
    try expectAfterPowerLoss("size 12288", in: makeProject(before: before, after: after))
  }

  @Test func `an unsynced write at the first start is lost`() throws {
    let before = #"""
      echo unsynced > state
      """#
    let after = #"""
      if test -s state; then echo state kept; else echo state lost; fi
      """#
    try expectAfterPowerLoss("state lost", in: makeProject(before: before, after: after))
  }
}
