import Foundation
import TesterSupport
import Testing

@Suite(.threaded, .needsNamespaces) struct DeadlockTests {
  private static let twoThreads = "l = Lock(); l.acquire(); t = Thread(target=l.acquire); t.start(); "
  private static let mutex = """
    import ctypes, time
    lock, a, b = ctypes.CDLL(None).pthread_mutex_lock, ctypes.c_buffer(40), ctypes.c_buffer(40)
    def both(first, second): lock(first); time.sleep(1); lock(second)

    """

  private func simulate(_ python: String, _ flags: String) throws -> (code: Int32, text: String) {
    let project = try ProjectFolder(
      services: "a: {command: [sh, -c, '/usr/bin/python3 -S /a.py | cat'], volumes: ['./a.py:/a.py:ro']}")
    try project.write("a.py", "import fcntl, os, signal, socket\nfrom threading import *\n\(python)\n")
    return try project.eddy(
      "simulate compose.yaml --seeds 1 --no-reruns --awaits-setup false --time-limit 2 --liveness 1 \(flags)")
  }

  @Test(arguments: [
    (twoThreads + "t.join()", ""), (twoThreads + "t.join()", "--fault 'kill a 1..2'"),
    ("Event().wait()", "--until a"), (mutex + "signal.signal(signal.SIGTERM, print); lock(a); lock(a)", ""),
    (mutex + "Thread(target=both, args=(a, b)).start(); Timer(99, print).start(); both(b, a)", ""),
    ("r, w = os.pipe(); os.wait() if os.fork() else os.write(w, bytes(200000))", "--until a"),
    ("for f in [open('/tmp/l', 'w') for _ in 'ab']: fcntl.flock(f, fcntl.LOCK_EX)", "--until a"),
  ]) func threadsThatWaitForEachOtherFail(python: String, flags: String) throws {
    let (code, text) = try simulate(python, flags)
    expectEqual(code, 1, "\(text)")
    expectContains(text, "service a: was in a deadlock")
  }

  @Test(arguments: [
    "Event().wait()", twoThreads + "socket.create_server(('', 80)).accept()", twoThreads + "t.join(99)",
    twoThreads + "signal.pause()", twoThreads + "signal.alarm(99); t.join()",
    twoThreads + "signal.signal(signal.SIGTERM, lambda *_: l.release()); t.join()",
  ]) func anIdleServerIsNoDeadlock(python: String) throws {
    let (code, text) = try simulate(python, "")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "1 seed, 0 failing")
    expectContains(text, "nothing was checked")
    expectLacks(text, "deadlock")
  }
}
