import TesterSupport
import Testing

@testable import CommandLineTests

extension HostPowerLossTests {
  @Suite(.long) struct Long {
    private let suite = HostPowerLossTests()

    @Test(arguments: [true, false])
    func `a power loss of an unused disk has an effect only on open connections`(connects: Bool) throws {
      let project = try ProjectFolder(
        services: """
          server: {command: python3 -S /p/server.py, volumes: ['.:/p:ro', 'data:/data']}
          client: {command: bash /p/client, volumes: ['.:/p:ro']}
          """)
      try project.write(
        "server.py", "import socket, time\nlistener = socket.create_server(('', 9000))\ntime.sleep(99)\n")
      try project.write("client", "sleep 1\n\(connects ? "exec 3<>/dev/tcp/server/9000" : "")\nsleep 3\n")
      let (_, text) = try project.eddy("simulate . --until client --fault 'power-loss server 2..3'")
      expectContains(text, connects ? "Valid: all checks passed" : "it affected no files")
      expectEqual(text.contains("only its connections were affected"), connects, "\(text)")
    }

    @Test(
      arguments: [
        ("os.mkdir('/var/tmp/state')", true),
        ("open('/dev/shm/cache', 'w').write('1')", false),
        ("open(os.environ['ANTITHESIS_SDK_LOCAL_OUTPUT'], 'a').write('{\"ready\": 1}')", false),
      ])
    func `open connections do not make up for state outside the disk`(write: String, isState: Bool) throws {
      try suite.`open connections do not make up for state outside the disk`(write: write, isState: isState)
    }

    @Test func `a strict disk can keep a later directory entry without an earlier one`() throws {
      let before = #"""
        sleep 1
        : > earlier
        : > later
        """#
      let after = #"""
        if test -e later -a ! -e earlier; then echo entries reordered; exit 1; fi
        """#
      let project = try suite.makeProject(before: before, after: after)
      let (code, text) = try project.eddy(
        "simulate . --fault 'power-loss app 2..3' --disk-faults strict,tear --seeds 1..40 --until-failure")
      try requireEqual(code, 1, "\(text)")
      let log = try project.lines("node-logs/app.log")
      expectAny(log) { $0.hasSuffix("entries reordered") }
    }
  }
}
