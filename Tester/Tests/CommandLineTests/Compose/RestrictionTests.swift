import TesterSupport
import Testing

/// What Docker forbids does not pass, and what only Eddy forbids does not fail.
@Suite(.threaded, .needsNamespaces) struct RestrictionTests {
  @Test(arguments: [
    ("read_only: true", "touch /etc/a", 1), ("read_only: true", "touch /tmp/a", 1),
    ("read_only: true, tmpfs: /tmp", "touch /tmp/a /dev/shm/a", 0),
    ("read_only: true, volumes: ['data:/data']", "touch /data/a", 0), ("read_only: false", "touch /etc/a", 0),
    ("cap_drop: [ALL]", "touch /tmp/a", 0), ("cap_drop: [ALL]", "touch /tmp/a && chown 1 /tmp/a", 1),
    ("cap_drop: [ALL], cap_add: [CHOWN]", "touch /tmp/a && chown 1 /tmp/a", 0),
    ("security_opt: ['no-new-privileges:true', seccomp=unconfined]", "true", 0),
    ("mem_limit: 32m", "dd if=/dev/zero of=/dev/null bs=64M count=1", 2),
    ("mem_limit: 128m", "dd if=/dev/zero of=/dev/null bs=64M count=1", 0),
    ("security_opt: [seccomp=strict.json]", "true", 2),
  ])
  func `a container has its restrictions`(keys: String, command: String, code: Int32) throws {
    let project = try ProjectFolder(services: "app: {command: sleep infinity, \(keys)}")
    let result = try project.eddy("simulate --run 'app: \(command)' --no-reruns")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [("front", "true", 2), ("front", "false", 2), ("front, back", "true", 0)])
  func `a call needs a common network`(networks: String, result: String, code: Int32) throws {
    let project = try ProjectFolder(services: "")
    try project.write(
      "compose.yaml",
      """
      services:
        db: {command: sleep infinity, networks: [back]}
        app: {command: sleep infinity, networks: [\(networks)]}
      networks: {front: , back: }
      """)
    let run = try project.eddy("simulate --run 'app: bash -c \"echo >/dev/udp/db/53; sleep 1; \(result)\"'")
    expectEqual(run.code, code, "\(run.text)")
  }

  @Test(arguments: [
    ("socket(AF_INET, SOCK_STREAM, IPPROTO_SCTP)", 2), ("create_connection(('192.0.2.1', 80))", 2),
    ("assert CDLL(None).ptrace(0, 0, 0, 0) == 0", 2), ("CDLL(None).syscall(425, 1, 0); assert False", 1),
    ("CDLL(None).syscall(425, 1, 0)", 0),
    ("c = CDLL(None); c.syscall(425, 1, 0); c.perror(None); assert False", 1),
  ])
  func `a failure is unknown if a call that only Eddy refuses has caused it`(line: String, code: Int32) throws
  {
    let project = try ProjectFolder(services: "")
    try project.write("test.py", "from ctypes import *\nfrom socket import *\n\(line)\n")
    let result = try project.shell(
      "rm compose.yaml; eddy simulate --run '/usr/bin/python3 -S test.py' --no-reruns")
    expectEqual(result.code, code, "\(result.text)")
    try expectEqual(project.eddy("check store/latest").code, code)
  }
}
