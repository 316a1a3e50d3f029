import TesterSupport
import Testing

@Suite(.threaded, .needsNamespaces) struct DebugCommandTests {
  /// Counts in a volume once a second, and then crashes in `withdraw`, while a second thread sleeps in `idle`.
  static let program = #"""
    #include <pthread.h>
    #include <stdio.h>
    #include <unistd.h>
    static void *idle(void *unused) { for (;;) sleep(100); }
    static int withdraw(int *account, int amount) { return *account -= amount; }
    int main(void) {
      pthread_t thread;
      pthread_create(&thread, NULL, idle, NULL);
      for (int count = 0; count < 4; count++, sleep(1)) {
        FILE *file = fopen("/data/count", "w");
        fprintf(file, "count=%d\n", count);
        fclose(file);
      }
      return withdraw(NULL, 4242);
    }
    """#

  /// A failed run of an image that contains nothing but the program.
  func makeRun(eddy: String = "eddy") throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        bank: {image: small, command: [/bank], hostname: vault, volumes: ['data:/data']}
        idle: {command: sleep infinity}
        """)
    try project.write("bank.c", Self.program)
    let (code, text) = try project.shell(
      "mkdir root; cc -g -static -pthread -o root/bank bank.c; tar -cf small.tar -C root .; \(eddy) simulate compose.yaml"
    )
    try requireEqual(code, 1, "\(text)")
    return project
  }

  /// - Parameter counts: What the program has counted at each time.
  @Test(.needs("cc"), arguments: [[("1999ms", 1)]])
  func `a command sees the files of its time, in an image without a shell`(counts: [(String, Int)]) throws {
    let project = try makeRun()
    try project.shell("cp -a store before")
    for (time, count) in counts {
      let (code, text) = try project.eddy(
        "debug --at \(time) --node bank -- sh -c 'cat /data/count; uname -n; exit 7'")
      expectEqual(code, 7, "\(text)")
      expectContains(text, "count=\(count)\nvault\n")
      expectContains(text, "the host's programs")
    }
    let shell = try project.shell("echo 'rm /data/count; touch /lib64/x || echo protected' | eddy debug")
    expectEqual(shell.code, 0, "\(shell.text)")
    expectContains(shell.text, "protected")
    try expectEqual(project.shell("diff -r before store").code, 0)
  }

  @Test(.needs("cc")) func `a shell on a terminal has job control and a prompt`() throws {
    let project = try makeRun()
    try project.write(
      "terminal.py",
      """
      import os, pty
      child, terminal = pty.fork()
      if child == 0:
          os.execlp("sh", "sh", "-c", "eddy debug --at 1 --node idle; echo code=$?; read line; echo after=$line")
      seen = b""
      for awaited, typed in [(b"[idle at 1.000 s] $ ", b"echo flags=$-; exit 5\\n"), (b"code=5", b"back\\n"), (b"after=back", b"")]:
          while awaited not in seen:
              seen += os.read(terminal, 4096)
          os.write(terminal, typed)
      print(seen.decode())
      """)
    let (code, text) = try project.shell("timeout \(hangLimit) python3 -S terminal.py")
    expectEqual(code, 0, "\(text)")
    #expect(text.contains(/flags=\w*m/), "\(text)")
  }

  @Test func `a failed assertion stops its program before the next step`() throws {
    let project = try ProjectFolder(
      services: "client: {command: sleep infinity}",
      commands: [
        "singleton_driver_check":
          "always sum true; echo before > /tmp/step; always sum false; echo after > /tmp/step"
      ])
    try requireEqual(project.simulate().code, 1)
    let (code, text) = try project.eddy("debug -- cat /tmp/step")
    expectEqual(code, 0, "\(text)")
    expectSuffix(text, "before\n")
  }

  @Test func `a handled signal is not the crash`() throws {
    let project = try ProjectFolder(services: "app: {command: [bash, /p/script], volumes: ['./p:/p:ro']}")
    try project.write(
      "p/script",
      "sleep 1; trap 'echo handled > /tmp/step' SEGV; kill -SEGV $$; trap - SEGV; kill -SEGV $$; sleep 9")
    try requireEqual(project.eddy("simulate compose.yaml").code, 1)
    let (code, text) = try project.eddy("debug -- cat /tmp/step")
    expectEqual(code, 0, "\(text)")
    expectSuffix(text, "handled\n")
  }

  @Test func `a changed project is reported before the command runs`() throws {
    let project = try ProjectFolder(services: "app: {command: [sh, /p/script], volumes: ['./p:/p:ro']}")
    try project.write("p/script", "echo one; sleep 2; exit 1")
    try requireEqual(project.eddy("simulate compose.yaml").code, 1)
    try project.write("p/script", "echo two; sleep 1; exit 1")
    let early = try project.eddy("debug --at 0.5 -- true").text
    expectContains(early, "differs: the file ./p/script")
    expectContains(early, "differs from the stored log")
    let late = try project.eddy("debug --at 1.5 -- true")
    expectEqual(late.code, 254, "\(late.text)")
    expectContains(late.text, "ended before that time")
  }

  @Test func `a command in a node of --bin cannot change the stored run`() throws {
    let project = try ProjectFolder(services: "", commands: ["node": "sleep 2; exit 1"])
    try requireEqual(project.eddy("simulate --bin test/node --check none --node-count 1").code, 1)
    let (code, text) = try project.shell("eddy debug --at 1 -- touch $PWD/store/latest/made")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "Read-only file system")
  }

  @Test(.needs("cc")) func `exec in an image without a shell rejects shell operators`() throws {
    let text = try makeRun().eddy("replay --exec '1:bank:/bank > /data/out'").text
    expectContains(text, "the image has no /bin/sh")
  }

  @discardableResult func expectExecToReachAServer() throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: """
        server: {command: [python3, -Sc, 'import socket; socket.create_server(("", 9000)).accept()[0].send(b"pong")'], restart: "no"}
        client: {command: sleep 5}
        """)
    let exec = "--exec '2:client:bash -c \"cat < /dev/tcp/server/9000\"; exit 3' --exec '99:client:true'"
    let (code, text) = try project.eddy("simulate compose.yaml --until client \(exec)")
    expectEqual(code, 0, "\(text)")
    #expect(text.contains(/2\.\d+ s  client \| \[exec\] pong/), "\(text)")
    expectContains(text, "exited with code 3")
    expectContains(text, "did not run: the run ended before its time")
    return project
  }

  @Test func `exec reaches another service`() throws { try expectExecToReachAServer() }
}
