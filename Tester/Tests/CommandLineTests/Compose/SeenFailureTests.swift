import TesterSupport
import Testing

/// A failure that Eddy saw fails the run, and what did not happen leaves it unknown. Each case has a correct twin.
@Suite(.threaded, .needsNamespaces) struct SeenFailureTests {
  private static let client = "client: {command: sleep infinity}"

  /// A stand-in for pytest, whose argument says how it ends.
  private static let runner = """
    #!/bin/sh
    case $1 in
      fail) echo 'FAILED test_a.py::test_a - assert 0'; echo '1 failed in 0.01s'; exit 1;;
      flaky) [ -e /tmp/tried ] || { touch /tmp/tried; echo '1 failed in 0.01s'; exit 1; };;
      skip) echo '1 skipped in 0.01s'; exit;;
      quit) exit;;
      broken) exit 1;;
    esac
    echo '1 passed in 0.01s'

    """

  private func run(_ command: String, _ flags: String = "", script: String = "") throws -> (
    code: Int32, text: String
  ) {
    let project = try ProjectFolder(services: "")
    try project.write("all.sh", "#!/bin/sh\n\(script)\n")
    try project.write("pytest", Self.runner)
    try project.write("run-tests.sh", "#!/bin/sh\nexit $1\n")
    try project.write("check", "#!/bin/sh\n[ $1 != crash ] || kill -SEGV $$\nexit $1\n")
    try project.write("test-slow.sh", "#!/bin/sh\nsleep 9\n")
    return try project.shell("rm compose.yaml; eddy simulate --no-reruns --run '\(command)' \(flags)")
  }

  @Test(arguments: [
    ("./pytest fail | tee log", 1), ("./pytest pass | tee log", 0),
    ("./pytest fail >log; echo done", 1), ("./pytest fail; ./pytest pass", 1),
    ("./pytest flaky || ./pytest flaky", 0), ("./run-tests.sh 3 | cat", 1), ("./run-tests.sh 0 | cat", 0),
    ("timeout 60 ./run-tests.sh 3 | cat", 1), ("(./run-tests.sh 3; echo done) | cat", 1),
    ("./run-tests.sh 3 || true; ./pytest pass", 0),
    ("./run-tests.sh 3 | cat; false || true", 1), ("bash -ec \"./run-tests.sh 3 | cat\"", 1),
    ("if ./run-tests.sh 3; then false; fi", 0), ("! ./run-tests.sh 3", 0), ("./run-tests.sh 3 & wait", 0),
    ("./run-tests.sh 3 >/dev/null 2>&1& wait", 0), ("{ true; ./run-tests.sh 3; } || true", 0),
    ("./run-tests.sh 3; [ $? = 3 ]", 0), ("sleep 9 & ./run-tests.sh 3; kill $!", 1),
    ("cd . || exit 1 && ./run-tests.sh 3 | cat", 1), ("./pytest broken || ./run-tests.sh 0", 2),
    ("echo lookup: test-user: not found", 0),
    ("timeout 1 ./test-slow.sh | cat", 1), ("jest | cat", 2), ("A=1 ./pytest flaky; A=2 ./pytest flaky", 2),
    ("perl -e \"system qw(./pytest fail); system qw(./pytest pass)\"", 1),
    ("perl -e \"system qw(./pytest flaky); system qw(./pytest flaky)\"", 0),
    ("./pytest skip", 2), ("./pytest quit", 2), ("echo not ok 1 - a; sleep 1d", 1),
    ("echo ok 1 - a; sleep 1d", 2),
    ("sh -c \"kill -SEGV \\$\\$\"; ./pytest pass", 0),
    ("./check 1 | tee log", 2), ("./check 0 | tee log", 0), ("./check 1; echo done", 2),
    ("./check 1 || true", 0),
    ("./check crash; echo done", 0), ("grep -q absent check; ./check 0", 0),
    ("./check 255 | tee log", 2), ("$PWD/check 1 -h db | tee log", 2),
    ("./check 1; ./check 1 again; ./check 0", 2),
    ("./check 1 | head -1", 0), ("./check 1 \"a;b\" || true", 0),
    ("./check 1 \"a&b\" | cat", 2), ("/usr/bin/python3 -Sm json.tool absent; ./check 0", 0),
  ])
  func `a command has the result of its tests`(command: String, code: Int32) throws {
    let result = try run(command)
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [("fail", 1), ("pass", 0)])
  func `a service that stays alive has the result of its tests`(word: String, code: Int32) throws {
    let project = try ProjectFolder(
      services: "tests: {command: sh -c '/pytest \(word); sleep infinity', volumes: [./pytest:/pytest:ro]}")
    try project.write("pytest", Self.runner)
    let result = try project.eddy("simulate --run 'sleep 5' --no-reruns")
    expectEqual(result.code, code, "\(result.text)")
    try expectEqual(project.eddy("check store/latest").code, code)
  }

  @Test(arguments: [
    ("./run-tests.sh 3\necho done", 1), ("for t in ./run-*.sh; do $t 3; done; echo done", 1),
    ("if ./run-tests.sh 3; then exit 1; fi", 0), ("./run-tests.sh 3\n[ $? = 3 ]", 0),
    ("cd /; $OLDPWD/run-tests.sh 3\necho done", 1), ("end() { true; }\n./run-tests.sh 3\nend", 1),
    ("if true; then :; fi\nfor t in ./run-*.sh; do $t 3; done; echo done", 1),
    ("./run-tests.sh 3 && exit 1\ntrue", 0), ("out=$(./run-tests.sh 3)\ntrue", 0),
    ("chmod -x run-tests.sh; ./run-tests.sh | cat", 2), ("echo Exception in thread poller, retrying", 0),
    ("check() {\n./run-tests.sh 3\n}\n! check", 0), ("./pytest pass; jest; true", 2),
    ("/usr/bin/python3 -Sc 'from threading import *; Thread(target=lambda: 1 / 0).start()'", 2),
    ("echo assert 0 >a.py\n/usr/bin/python3 -S a.py | cat", 2), ("./check 1 && exit 1\ntrue", 0),
    ("echo ./check 1 >stop.sh\nsh stop.sh || true", 0),
    ("[ -x ./run-tests.sh ] || exit 1\n./run-tests.sh 3 | cat", 1),
    ("main() {\n./run-tests.sh 3\necho done\n}\nmain", 1),
    ("echo Exception in callback handler was retried", 0),
    ("echo ERROR:asyncio:Task exception was never retrieved", 2),
  ])
  func `a script has the result of its tests`(lines: String, code: Int32) throws {
    let result = try run("./all.sh", script: lines)
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(.needs("make"), arguments: [(3, 1), (0, 0)])
  func `a recipe has the result of its tests`(exit: Int, code: Int32) throws {
    let result = try run("make -f all.sh", script: "all:\n\t./run-tests.sh \(exit) | tee log")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test func `a known failure excuses a test behind a pipe`() throws {
    let result = try run("./pytest fail | cat", "--known-failure 'command pytest in host: test_a.py::test_a'")
    expectEqual(result.code, 0, "\(result.text)")
  }

  @Test(arguments: [("./pytest pass", "printed \"1 passed in 0.01s\""), ("true", "only the exit code")])
  func `a valid run says what it knows`(command: String, evidence: String) throws {
    try expectContains(run(command).text, evidence)
  }

  @Test(arguments: [
    ("echo 1 failed in 0.01s", 1), ("echo 1 skipped in 0.01s", 2), ("echo 1 passed in 0.01s", 0),
    ("sh -c 'echo exit 1 >/tmp/a.pl; perl /tmp/a.pl | cat'", 2),
  ])
  func `so does the service of --until`(command: String, code: Int32) throws {
    let project = try ProjectFolder(services: "tests: {command: \(command)}")
    let result = try project.eddy("simulate --until tests --no-reruns")
    expectEqual(result.code, code, "\(result.text)")
    try expectEqual(project.eddy("check store/latest").code, code)
  }

  @Test(arguments: [("SEGV", 1), ("BUS", 1), ("FPE", 1), ("ABRT", 1), ("ILL", 0), ("TERM", 0)])
  func `the crash of a worker fails its service`(signal: String, code: Int32) throws {
    let project = try ProjectFolder(
      services: "web: {command: /web, volumes: [./web:/web:ro]}\n" + Self.client)
    try project.write("web", "#!/bin/sh\nsleep 5\nsh -c 'kill -\(signal) $$'\nsleep infinity\n")
    let result = try project.eddy("simulate --run 'client: sleep 10' --no-reruns")
    expectEqual(result.code, code, "\(result.text)")
    expectEqual(result.text.contains("child process that was killed by SIG\(signal)"), code == 1)
  }

  @Test(arguments: [
    ("time.sleep(8); {}['key']", "", 1), ("time.sleep(8); exit(3)", "", 2), ("time.sleep(8); exit(0)", "", 0),
    ("{}['key']", "", 0), ("time.sleep(8); raise ConnectionRefusedError(111, 'Connection refused')", "", 0),
    ("time.sleep(8); raise RuntimeError('db is not ready')", "", 2),
    ("time.sleep(8); {}['key']", "--fault 'pause app 1..2'", 0),
  ])
  func `a restart policy excuses no exception before a fault`(once: String, flags: String, code: Int32) throws
  {
    let project = try ProjectFolder(
      services: """
        app:
          command: /usr/bin/python3 -S /app.py
          restart: always
          volumes: [./app.py:/app.py:ro]
          healthcheck: {test: 'true', interval: 1s}
        \(Self.client)
        """)
    try project.write(
      "app.py",
      "import os, time\nfrom sys import exit\nif not os.path.exists('/once'):\n    open('/once', 'w'); \(once)\ntime.sleep(1e6)\n"
    )
    let result = try project.eddy("simulate --run 'client: sleep 15' --no-reruns \(flags)")
    expectEqual(result.code, code, "\(result.text)")
  }

  /// Without a health check, the setup lasts as long as `app` sleeps.
  @Test(arguments: [("sleep infinity", 1), ("sh -c 'sleep 9; exec sleep infinity'", 0)])
  func `an exception during a long setup is excused only while another service starts`(
    other: String, code: Int32
  ) throws {
    let project = try ProjectFolder(
      services: """
        app: {command: /usr/bin/python3 -S /app.py, restart: always, volumes: [./app.py:/app.py:ro]}
        other: {command: "\(other)"}
        """)
    try project.write(
      "app.py",
      "import os, time\nif not os.path.exists('/once'):\n    open('/once', 'w'); time.sleep(8); {}['key']\ntime.sleep(1e6)\n"
    )
    let result = try project.eddy("simulate --run 'other: sleep 15' --no-reruns")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [
    ("raise ConnectionResetError(104, 'Connection reset by peer')", "", 1), ("{}['key']", "| cat", 1),
    ("raise ConnectionRefusedError(111, 'Connection refused')", "", 2), ("pass", "| cat", 0),
  ])
  func `a server that has served must not die of an exception`(line: String, pipe: String, code: Int32) throws
  {
    let project = try ProjectFolder(
      services: """
        app:
          command: sh -c '/usr/bin/python3 -S /app.py \(pipe)'
          restart: always
          volumes: [./app.py:/app.py:ro]
        \(Self.client)
        """)
    try project.write("app.py", "import socket\nsocket.create_server(('', 80)).accept()\n\(line)\n")
    let result = try project.eddy(
      "simulate --run 'client: bash -c \"sleep 8; : </dev/tcp/app/80; sleep 30\"' --no-reruns")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [
    ("{}['key']", 2), ("raise ValueError('login refused')", 2), ("exit(1)", 0), ("pass", 0),
    (
      "import subprocess, logging\ntry: subprocess.check_call('false')\nexcept Exception: logging.exception('x')",
      0
    ),
  ])
  func `an exception of a background process is not ignored`(line: String, code: Int32) throws {
    let project = try ProjectFolder(
      services: """
        app:
          command: sh -c '/usr/bin/python3 -S /worker.py & sleep infinity'
          volumes: [./worker.py:/worker.py:ro]
          healthcheck: {test: 'true', interval: 1s}
        """)
    try project.write("worker.py", "import time\nfrom sys import exit\ntime.sleep(8)\n\(line)\n")
    let result = try project.eddy("simulate --run 'app: sleep 15'")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [
    ("command: sleep 5, healthcheck: {test: 'true', interval: 1s}", 2),
    ("command: sleep 5, healthcheck: {test: 'true', interval: 1s}, restart: 'no'", 0),
    ("command: sleep infinity, healthcheck: {test: 'false', interval: 1s}", 2),
    ("command: sleep infinity, healthcheck: {test: 'true', interval: 1s}", 0),
  ])
  func `a server must work until the end`(keys: String, code: Int32) throws {
    let project = try ProjectFolder(services: "web: {\(keys)}\n" + Self.client)
    let result = try project.eddy("simulate --run 'client: sleep 15'")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [("", 2), ("restart: 'no',", 0)])
  func `a fault does not excuse a server that stays down`(key: String, code: Int32) throws {
    let project = try ProjectFolder(
      services: "web: {command: sleep 8, \(key) healthcheck: {test: 'true', interval: 1s}}\n"
        + "db: {command: sleep infinity, healthcheck: {test: 'true', interval: 1s}}")
    let result = try project.eddy("simulate --fault 'pause db 1..2' --run 'db: sleep 15'")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [("sleep 1d", 2), ("sleep 1", 0)])
  func `one job does not pass for another that never ends`(command: String, code: Int32) throws {
    let project = try ProjectFolder(services: "job: {command: 'true'}\ntests: {command: \(command)}")
    let result = try project.eddy("simulate compose.yaml --time-limit 20")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [nil, "finally_a", "finally_b", "eventually_c"]) func `every final command runs`(
    failing: String?
  ) throws {
    var commands = [
      "parallel_driver_work": "true", "finally_a": "true", "finally_b": "true", "eventually_c": "true",
    ]
    if let failing { commands[failing] = "false" }
    let result = try ProjectFolder(services: Self.client, commands: commands).simulate(
      "--time-limit 1 --no-reruns")
    expectEqual(result.code, failing == nil ? 0 : 1, "\(result.text)")
  }

  @Test(arguments: [("", 2), ("--check none", 0), ("--check register", 0)])
  func `recorded operations need a checker`(flags: String, code: Int32) throws {
    let project = try ProjectFolder(
      services: Self.client,
      commands: [
        "singleton_driver_a":
          "operation invoke write 1; operation ok write 1; operation invoke read null; operation ok read 1"
      ])
    let result = try project.simulate(flags)
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [("", 2), ("--fault 'pause other 0..0.2'", 0), ("--fault 'pause other 8..9'", 2)])
  func `a driver may ignore errors only under faults`(flags: String, code: Int32) throws {
    let project = try ProjectFolder(
      services: Self.client + "\nother: {command: sleep infinity}",
      commands: ["parallel_driver_a": "echo exit 1 >/tmp/a.pl\nperl /tmp/a.pl\nsleep 1"])
    let result = try project.simulate("--time-limit 10 \(flags)")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [("info", "write", 2), ("fail", "read", 2), ("fail", "write", 0)])
  func `recorded operations must work until the end`(kind: String, function: String, code: Int32) throws {
    let project = try ProjectFolder(
      services: Self.client,
      commands: [
        "singleton_driver_a": """
        operation invoke write 1; operation ok write 1; operation invoke read null; operation ok read 1
        for _ in 1 2 3; do operation invoke \(function) 2; operation \(kind) \(function) 2; sleep 6; done
        """
      ])
    let result = try project.simulate("--check register")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [("sleep 1d", 2), ("sleep 3", 0)]) func `a job must not hang in some seeds`(
    slow: String, code: Int32
  ) throws {
    let project = try ProjectFolder(
      services: "job: {command: /job, volumes: [./job:/job:ro]}\ntests: {command: sleep 5}")
    try project.write("job", "#!/bin/sh\n[ $(shuf -i 0-1 -n 1) = 0 ] || \(slow)\n")
    let result = try project.eddy("simulate --until tests --seeds 1..8")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(arguments: [("md5sum /proc/interrupts /proc/timer_list /proc/vmstat; true", 2), ("date", 0)])
  func `a difference under --verify is unknown`(command: String, code: Int32) throws {
    let result = try run(command, "--verify")
    expectEqual(result.code, code, "\(result.text)")
  }

  @Test(.needs("openssl")) func `a certificate of today works, and the run replays`() throws {
    let project = try ProjectFolder(services: "")
    let made =
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=a"
    let result = try project.shell(
      "rm compose.yaml; \(made) && eddy simulate --run 'openssl verify -CAfile cert cert'")
    expectEqual(result.code, 0, "\(result.text)")
    try expectContains(project.text(of: "store/latest/options.json"), "--date")
    try expectEqual(project.eddy("replay").code, 0)
  }
}
