import Foundation
import TesterSupport
import Testing

/// Correct programs, which must pass in the simulation, or get a hint that it may be the cause.
@Suite(.threaded, .needsNamespaces) struct FidelityTests {
  let folder: ProjectFolder

  init() throws {
    folder = try ProjectFolder(services: "")
    try folder.shell("rm compose.yaml")
  }

  func python(_ code: String, _ flags: String = "--seed 1") throws -> (code: Int32, text: String) {
    try folder.write("check.py", "import os, time\n\(code)\n")
    return try folder.eddy(
      "simulate --run '/usr/bin/python3 -S check.py' --env PYTHONDONTWRITEBYTECODE= --no-reruns \(flags)")
  }

  @Test(arguments: [
    "first = time.time_ns() // 1000; assert time.time_ns() // 1000 > first",
    """
    stamps = []
    for name in "aba":
        with open(name, "w") as file: file.write("x")
        stamps += [os.stat(name).st_mtime, time.time()]
    assert stamps == sorted(set(stamps)), stamps
    """,
    """
    late = max(time.time() for _ in range(20))
    assert float(os.popen("date +%s.%N").read()) > late
    """,
    """
    import _socket
    lite = _socket.socket(_socket.AF_INET, _socket.SOCK_DGRAM, _socket.IPPROTO_UDPLITE)
    lite.bind(("127.0.0.1", 0))
    lite.sendto(b"x", lite.getsockname())
    assert lite.recv(1) == b"x"
    """,
    "try: os.sched_setaffinity(0, [])\nexcept OSError: pass\nelse: assert False",
    """
    import _signal
    _signal.signal(_signal.SIGPROF, lambda *_: os._exit(0))
    _signal.setitimer(_signal.ITIMER_PROF, 0.002)
    end = time.monotonic() + 0.2
    while time.monotonic() < end: pass
    assert False
    """,
    """
    import _signal
    _signal.signal(_signal.SIGVTALRM, _signal.SIG_IGN)
    _signal.setitimer(_signal.ITIMER_VIRTUAL, 0.1)
    assert 0 in [_signal.getitimer(_signal.ITIMER_VIRTUAL)[0] for _ in range(200)][1:]
    """,
    """
    start = time.monotonic()
    while time.process_time() < 0.02: pass
    assert time.monotonic() - start > 0.01
    """,
    "assert os.stat(__file__).st_mtime < time.time()",
    """
    first = os.times().user
    assert os.times().user > first > 0
    if os.fork() == 0: os._exit(0)
    assert os.wait3(0)[2].ru_utime > 0 and os.times().children_user > 0
    """,
    """
    ours, theirs = os.openpty()
    if os.fork() == 0: os._exit(os.write(theirs, b"x" * 100_000) != 100_000)
    os.close(theirs)
    count = 0
    while count < 100_000: count += len(os.read(ours, 4096))
    assert os.wait()[1] == 0
    """,
    """
    def read(size):
        with open("/proc/self/status", "rb", buffering=0) as file:
            start = file.read(size)
            os.umask(size & 0o777)
            return start + file.read()
    os.umask(0)
    assert b"Umask:\\t0000" in read(1) and b"Umask:\\t0001" in read(4096)
    """,
  ])
  func aCorrectProgramPasses(code: String) throws {
    let (exit, text) = try python(code)
    expectEqual(exit, 0, "\(text)")
  }

  @Test func aThreadThatPollsTheClockLetsOthersRun() throws {
    let code = """
      import _signal, threading
      _signal.alarm(1)
      lock, is_done = threading.Lock(), False
      def poll():
          while True:
              with lock:
                  if is_done: return
      threading.Thread(target=poll).start()
      with lock: is_done = True
      """
    let (exit, text) = try python(code, "--as-given")
    expectEqual(exit, 0, "\(text)")
  }

  @Test func theFilesOfACheckoutKeepTheirOrderAndLieInThePast() throws {
    try folder.writeScript(
      "project/check",
      """
      touch new
      [ ../header -ot built -a built -ot first -a first -ot second -a second -ot node_modules/lock ] || exit
      [ node_modules/lock -ot new -a $(stat -c %Y built) -lt $(stat -c %Y first) ] && stat -c 'at %y' second
      """)
    let times: [String] = try ["2026-06-01", "2026-09-01"].map { (day: String) -> String in
      let (code, text) = try folder.shell(
        """
        cd project; mkdir -p node_modules
        at() { touch -d "\(day) 00:00:$1" "$2"; }
        at 01 ../header; at 05 built; at 06 first; at 06.01 second; at 09 node_modules/lock
        eddy simulate --run ./check --seed 1
        """)
      expectEqual(code, 0, "\(text)")
      return String(try require(text.firstMatch(of: /at 20.*/), "\(text)").0)
    }
    expectEqual(times[0], times[1])
  }

  @Test func aClockStartsAnewAfterALatePowerLoss() throws {
    let node: String = TestPath.root.path + "/Tester/Tests/CommandLineTests/Nodes/saving.py"
    try folder.shell(
      "sed 's/^import sys/import sys, time; time.time(); time.sleep(0.01)/' '\(node)' > node.py; chmod +x node.py"
    )
    let (code, text) = try folder.eddy(
      "simulate -w g-set --bin ./node.py --node-count 1 --time-limit 3 --uptime 90 --fault 'power-loss n0 1..2' -- {dir}"
    )
    expectEqual(code, 0, "\(text)")
  }

  @Test func aDirectoryOfTheProjectCanBeRenamed() throws {
    try folder.write("logs/today", "")
    try folder.write("logs/past/a", "")
    let (code, text) = try python(
      """
      log = open('logs/today', 'a'); os.rename('logs', 'old'); log.write('x'); log.close()
      assert open('old/today').read() == 'x' and sorted(os.listdir('old')) == ['past', 'today']
      assert os.listdir('old/past') == ['a'] and not os.path.exists('logs')
      """)
    expectEqual(code, 0, "\(text)")
    try expectEqual(folder.text(of: "logs/today"), "")
  }

  @Test(arguments: [
    ("assert os.cpu_count() > 1", "asked for the number of CPUs"),
    ("assert time.process_time() > 1", "its CPU time"),
    ("import _signal; _signal.setitimer(0, 0.01); assert False", "a timer that had not expired"),
    ("assert time.time() > 1_780_000_000", "(--date)"),
  ])
  func aFailureWithoutFaultsNamesTheLimitThatItMet(code: String, limit: String) throws {
    let (exit, text) = try python(code)
    expectEqual(exit, 1, "\(text)")
    expectContains(text, "The simulation may be the cause.")
    expectContains(text, "natively, run: /usr/bin/python3 -S check.py\n")
    expectContains(text, limit)
    expectAtMost(text.ranges(of: "A program ").count, 1)
  }
}
