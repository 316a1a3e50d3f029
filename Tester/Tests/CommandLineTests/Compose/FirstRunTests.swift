import EddyEventLoop
import EddyVirtualProcesses
import TesterSupport
import Testing

@testable import EddyCommandLine

/// What works in a project that has no test commands yet.
@Suite(.threaded) struct FirstRunTests {
  /// A server that does not listen again after a restart if `BUG` is set.
  let server = """
    web: {expose: [8000], environment: [BUG], command: [sh, -c, 'test -e "/ran$$BUG" && exec sleep infinity; \
    touch /ran1; exec python3 -S -m http.server 8000']}
    """

  @Test(
    .needsNamespaces,
    arguments: [
      ("app: test -d /tmp", 0), ("app:false", 1), ("app: A=1 sh -c \"exit \\$A\"", 1), ("ap: true", 254),
      ("client:", 254),
    ])
  func `--run runs a suite as the driver`(value: String, expected: Int32) throws {
    let project = try ProjectFolder(services: "app: {command: sleep infinity}")
    let (code, text) = try project.eddy("simulate --run '\(value)'")
    expectEqual(code, expected, "\(text)")
  }

  @Test(.needsNamespaces) func `a server that quits during the faults is not healthy`() throws {
    let project = try ProjectFolder(
      services:
        "db: {command: sleep infinity}\napp: {command: sleep 6, healthcheck: {test: 'true', interval: 1s}}")
    let (code, text) = try project.eddy("simulate --fault 'kill db 1..2'")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "app exited with code 0")
  }

  @Test(.needsPtrace) func `a broken env file does not switch to the built-in nodes`() throws {
    let project = try ProjectFolder(services: "app: {command: 'false'}")
    try project.write("other/.env", "COMPOSE_FILE=../compose.yaml\nURL=${TOKEN:?}\n")
    let (code, text) = try project.shell("cd other; eddy simulate")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "TOKEN is not set")
  }

  @Test(.needsNamespaces) func `the doctor agrees with a real run`() throws {
    let project = try ProjectFolder(services: "app: {command: 'true'}")
    // No container engine is on this PATH.
    let (code, text) = try project.shell("PATH=$PWD \(Files.executable("eddy")) doctor")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "a service ran")
    expectContains(text, "no container engine works")
  }

  @Test func `the doctor has a remedy for each obstacle`() {
    func failures(_ change: (inout MachineAbilities) -> Void) -> [String] {
      var machine = MachineAbilities()
      change(&machine)
      return MachineCheck.all(of: machine).filter { $0.status == .failed }.map(\.line)
    }
    expectEqual(failures { _ in }, [])
    expectEqual(failures { ($0.userNamespaces, $0.isPrivileged) = (.notPermitted, true) }, [])
    expectEqual(
      failures { ($0.ptrace, $0.isInContainer) = (.notPermitted, true) }.map { $0.contains("--privileged") },
      [true])
    expectEqual(failures { $0.kernelRelease = "5.4.0-generic" }.map { $0.contains("Upgrade") }, [true])
    expectEqual(failures { $0.overlayfs = Errno(code: 95) }.map { $0.contains("TMPDIR") }, [true])
    let ubuntu = failures {
      ($0.userNamespaces, $0.overlayfs, $0.appArmorRestrictsNamespaces) = (.notPermitted, .notPermitted, true)
    }
    expectEqual(ubuntu.map { $0.contains("apparmor_restrict_unprivileged_userns=0") }, [true, true])
  }
}
