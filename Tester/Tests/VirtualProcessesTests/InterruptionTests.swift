import EddyHistory
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

extension ProgramTests {
  /// What ends a wait, and what does not.
  @Suite(
    .needs("/usr/bin/python3"))
  struct InterruptionTests {
    /// As with SIGSTOP and SIGCONT: signal(7).
    @Test func aPauseInterruptsTheCallsThatLinuxDoesNotRestart() {
      let script = """
        import ctypes, errno, os, select, socket, struct, threading
        c = ctypes.CDLL(None, use_errno=True)
        room, seconds = ctypes.create_string_buffer(128), struct.pack("ll", 9, 0)
        queue, (timed, plain) = select.epoll(), socket.socketpair()
        timed.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, seconds)
        def show(name, *arguments):
          result = getattr(c, name)(*arguments)
          os.write(1, f"{name} {errno.errorcode[ctypes.get_errno()] if result < 0 else result}\\n".encode())
        for call in [
          ("epoll_wait", queue.fileno(), room, 1, -1), ("sigtimedwait", room, None, seconds),
          ("recv", timed.fileno(), room, 1, 0), ("read", plain.fileno(), room, 1), ("poll", None, 0, 8000),
          ("nanosleep", seconds, None),
        ]: threading.Thread(target=show, args=call).start()
        """
      let run = ProgramRun("/usr/bin/python3", ["-c", script])
      run.run(until: .seconds(1))
      run.host.carryOut(.pause, on: 0, at: run.now)
      run.run(until: .seconds(2))
      expectEqual(run.lines, [])
      run.host.carryOut(.resume, on: 0, at: run.now)
      run.run(until: .seconds(20))
      expectEqual(
        run.lines, ["epoll_wait EINTR", "sigtimedwait EINTR", "recv EINTR", "poll 0", "nanosleep 0"])
    }

    /// One that lets others run between its look and its call may find that they have taken the data.
    @Test(.needsNamespaces) func threadsThatReadOnePipeNeverWaitInTheKernel() {
      let script = """
        import os, threading, time
        reader, writer = os.pipe()
        def read():
          while True: os.read(reader, 1)
        for _ in range(4): threading.Thread(target=read, daemon=True).start()
        for _ in range(100):
          os.write(writer, b"abc")
          time.sleep(0.001)
        """
      let run = ProgramRun("/usr/bin/python3", ["-c", script], order: .random)
      run.runToEnd()
      expectEqual(run.failure, .ended)
      expectEqual(run.host.reproducibility?.isCertain, true)
    }
  }
}
