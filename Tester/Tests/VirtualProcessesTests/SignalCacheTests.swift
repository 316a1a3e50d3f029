import EddyTiming
import EddyWire
import TesterSupport
import Testing

@testable import EddyVirtualKernel
@testable import EddyVirtualProcesses

extension ProgramTests {
  @Suite struct SignalCacheTests {
    @Test func aSleeperIsReadAgainOnlyAfterItsSignalWasSent() {
      let threads: [VirtualThread] = [1, 2, 3].map { (id: Int32) -> VirtualThread in
        let process = VirtualProcess(
          id: id, innerID: id, parent: nil, addressSpace: 0, execTime: .zero, random: .init(seed: 1))
        let thread = VirtualThread(id: id, process: process)
        thread.blocked = BlockedCall(call: Syscall(.poll, [0, 0, 0, 0, 0, 0]), cause: .descriptors)
        return thread
      }
      var cache = SignalCache()
      func reads() -> [Int32] {
        var ids: [Int32] = []
        for thread in threads {
          _ = cache.sets(of: thread) {
            ids.append(thread.id)
            return SignalSets()
          }
        }
        return ids
      }
      expectEqual(reads(), [1, 2, 3])
      cache.willSignal([threads[1].process], from: threads[0])
      expectEqual(reads(), [])
      cache.didRun(threads[0])
      expectEqual(reads(), [1, 2])
      cache.didRun(threads[0])
      expectEqual(reads(), [1])
    }

    @Test(.needsNamespaces, .needs("/usr/bin/python3"), arguments: ["descriptor", "terminal"])
    func aSignalWakesAProcessThatSleepsOnASignalfd(_ last: String) {
      let run = ProgramRun("/usr/bin/python3", ["-uSc", Self.script, last])
      run.runToEnd()
      expectEqual(run.lines, ["kill", "group", "timer", "child", "parent", "io", last].map { $0 + " True" })
    }

    private static let script: String = """
      import ctypes, fcntl, os, select, signal, termios, threading, time
      libc = ctypes.CDLL(None)
      def check(name, prepare, send, number=signal.SIGUSR1):
          r, w = os.pipe()
          if not (pid := os.fork()):
              signal.pthread_sigmask(signal.SIG_BLOCK, [number])
              fd = libc.signalfd(-1, (1 << number - 1).to_bytes(128, "little"), 0)
              prepare()
              select.select([fd], [], [])
              os._exit(os.write(w, b"x"))
          for _ in range(3): assert not select.select([r], [], [], 0.3)[0], name
          send(pid)
          return lambda: print(name, bool(select.select([r], [], [], 5)[0]), flush=True) or time.sleep(1)
      def own(number):
          fcntl.fcntl(pipe[0], fcntl.F_SETOWN, os.getpid())
          if number: fcntl.fcntl(pipe[0], fcntl.F_SETSIG, number)
          fcntl.fcntl(pipe[0], fcntl.F_SETFL, os.O_ASYNC)
      pipe = os.pipe()
      check("kill", int, lambda pid: os.kill(pid, signal.SIGUSR1))()
      check("group", os.setsid, lambda pid: os.killpg(pid, signal.SIGUSR1))()
      check("timer", lambda: signal.alarm(2), int, signal.SIGALRM)()
      # A clone(2) whose exit sends SIGUSR1.
      check("child", lambda: libc.syscall(56, 10, None, None, None) or time.sleep(2) or os._exit(0), int)()
      later = []
      parent = threading.Thread(target=lambda: later.append(check("parent", lambda: libc.prctl(1, 10), int)))
      parent.start(), parent.join(), later[0]()
      check("io", lambda: own(0), lambda _: os.write(pipe[1], b"x"), signal.SIGIO)()
      # Either of these turns the cache off.
      if os.sys.argv[1] == "descriptor":
          check("descriptor", lambda: own(signal.SIGUSR1), lambda _: os.write(pipe[1], b"x"))()
      else:
          outer, inner = os.openpty()
          check("terminal", lambda: os.setsid() or fcntl.ioctl(inner, termios.TIOCSCTTY, 0),
                lambda _: fcntl.ioctl(outer, termios.TIOCSWINSZ, b"12345678"), signal.SIGWINCH)()
      """
  }
}
