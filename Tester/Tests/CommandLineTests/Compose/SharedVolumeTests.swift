import TesterSupport
import Testing

/// Services that wake each other through a named volume.
@Suite(.threaded, .needsNamespaces) struct SharedVolumeTests {
  /// Runs two scripts in separate services that share `/data`, until `waiter` exits.
  ///
  /// The service `waker` stays up after its script, so that its exit cannot be what wakes `waiter`.
  @discardableResult
  private func expectWakeup(waiter: String, waker: String) throws -> String {
    let project = try ProjectFolder(
      services: """
        waiter: {command: [timeout, '10', bash, -e, /p/waiter], volumes: ['.:/p', 'data:/data']}
        waker: {command: [bash, -e, /p/waker], volumes: ['.:/p', 'data:/data']}
        """)
    try project.write("waiter", waiter)
    try project.write("waker", waker + "\nsleep infinity\n")
    let (code, text) = try project.shell("timeout \(hangLimit) eddy simulate . --until waiter --verify")
    expectEqual(code, 0, "\(text)")
    let log = try project.lines("node-logs/waiter.log")
    expectAny(log) { $0.hasSuffix("received hello") }
    return text
  }

  @Test func `a Unix stream socket connects two services`() throws {
    let waiter = #"""
      python3 -S - <<'END'
      import socket
      with socket.socket(socket.AF_UNIX) as listener:
          listener.bind("/data/socket")
          listener.listen()
          with listener.accept()[0] as connection:
              connection.sendall(b"ready")
              print("received", connection.recv(5).decode())
      END
      """#
    let waker = #"""
      sleep 1
      python3 -S - <<'END'
      import socket, time
      with socket.socket(socket.AF_UNIX) as connection:
          connection.connect("/data/socket")
          assert connection.recv(5) == b"ready"
          time.sleep(1)
          connection.sendall(b"hello")
          time.sleep(60)
      END
      """#
    try expectWakeup(waiter: waiter, waker: waker)
  }

  @Test func `a FIFO wakes its reader in another service`() throws {
    let waiter = #"""
      mkfifo /data/fifo
      read word < /data/fifo
      echo "received $word"
      """#
    let waker = #"""
      sleep 1
      exec 3> /data/fifo
      sleep 1
      echo hello >&3
      """#
    try expectWakeup(waiter: waiter, waker: waker)
  }

  @Test func `releasing a flock wakes another service`() throws {
    let waiter = #"""
      sleep 1
      exec 3> /data/lock
      if flock --nonblock 3; then exit 1; fi
      flock 3
      echo "received $(cat /data/message)"
      """#
    let waker = #"""
      exec 3> /data/lock
      flock 3
      sleep 2
      echo hello > /data/message
      flock --unlock 3
      """#
    let text = try expectWakeup(waiter: waiter, waker: waker)
    expectContains(text, "reproducible: yes")
  }

  @Test func `tail follows a file that another service writes`() throws {
    let waiter = #"""
      touch /data/log
      read word < <(exec tail -F /data/log)
      kill $!
      echo "received $word"
      """#
    let waker = #"""
      sleep 2
      echo hello >> /data/log
      """#
    try expectWakeup(waiter: waiter, waker: waker)
  }
}
