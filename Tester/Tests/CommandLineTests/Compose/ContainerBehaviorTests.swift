import TesterSupport
import Testing

/// What programs expect of a container.
@Suite(.threaded, .needsNamespaces) struct ContainerBehaviorTests {
  /// Runs a script in the service `app` until it exits.
  private func expectSuccess(_ script: String, keys: String = "", others: String = "") throws -> ProjectFolder
  {
    let project = try ProjectFolder(
      services: "\(others)\napp: {command: [bash, -ex, /p/script], volumes: ['.:/p'], \(keys)}")
    try project.write("script", script)
    let (code, text) = try project.eddy("simulate . --until app --verify")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "reproducible: yes")
    return project
  }

  @Test func `the resolver of resolv.conf answers`() throws {
    _ = try expectSuccess(
      #"""
      python3 -S - "$(awk '/^nameserver/ { print $2 }' /etc/resolv.conf)" <<'END'
      import socket, sys
      s = socket.socket(type=socket.SOCK_DGRAM)
      s.sendto(b"\0\1\1\0\0\1\0\0\0\0\0\0\3web\0\0\1\0\1", (sys.argv[1], 53))
      assert s.recv(512)[-4:] == bytes([10, 0, 0, 1])
      END
      getent hosts legacy | grep 192.0.2.1
      """#, keys: "extra_hosts: ['legacy=192.0.2.1']", others: "web: {command: sleep infinity}")
  }

  @Test func `under the fault dns, glibc waits twice for the name of a stopped service`() throws {
    _ = try expectSuccess(
      """
      eddy-ctl fault dns
      SECONDS=0
      getent ahosts web
      eddy-ctl kill web
      if getent ahosts web; then exit 1; fi
      test $SECONDS = 8
      """, others: "web: {command: sleep infinity}")
  }

  @Test(arguments: ["0", "1000"]) func `process 1 has the service's output`(user: String) throws {
    let project = try expectSuccess(
      "(echo reached$((1 + 1)) > /proc/1/fd/1) > /dev/null", keys: "user: '\(user)'")
    try expectAny(
      project.lines("node-logs/app.log")
    ) { $0.hasSuffix("reached2") && !$0.contains("echo") }
  }

  @Test func `a tmpfs has its owner, mode and size`() throws {
    _ = try expectSuccess(
      """
      test "$(stat -c '%u %a' /scratch)" = '1000 700'
      if head -c 2000000 /dev/zero > /scratch/big; then exit 1; fi
      """, keys: "user: '1000:1000', tmpfs: '/scratch:uid=1000,gid=1000,mode=0700,size=1m'")
  }

  @Test func `a volume does not show a volume that another service mounts inside it`() throws {
    let project = try ProjectFolder(services: "")
    try project.write(
      "compose.yaml",
      """
      services:
        b:
          command: sh -c 'test -e /seen/outer -a -d /seen/wal -a ! -e /seen/wal/inner && grep -x hello /run/secrets/key'
          volumes: ["outer:/seen:ro"]
          user: '1000'
          secrets: [{source: key, uid: '1000', mode: 0400}]
          depends_on: {a: {condition: service_completed_successfully}}
        a: {command: touch /data/outer /data/wal/inner, volumes: ["outer:/data", "inner:/data/wal"]}
      volumes: {outer: , inner: }
      secrets: {key: {environment: KEY}}
      """)
    let (code, text) = try project.shell("KEY=hello eddy simulate")
    expectEqual(code, 0, "\(text)")
  }

  @Test(arguments: ["sample-app", "localhost/sample-app", "localhost/sample_app"])
  func `a built image is found under the name that its engine gave it`(name: String) throws {
    let project = try ProjectFolder(services: "app: {build: ., command: /bin/true}")
    let missing = try project.eddy("simulate")
    expectEqual(missing.code, 254, "\(missing.text)")
    expectContains(missing.text, "\n  eddy image sync\n")
    let (code, text) = try project.shell(
      "cp --parents -L -t $(mkdir root; echo root) /bin/true $(ldd /bin/true | grep -o '/[^ ]*') "
        + "&& eddy image add root \(name) && eddy simulate")
    expectEqual(code, 0, "\(text)")
  }
}
