import TesterSupport
import Testing

/// Nothing of the host shows through unnoticed: programs see only the seed and the virtual clock.
@Suite(.threaded, .needsNamespaces) struct HostIsolationTests {
  /// A project whose service `app` runs a script that stops at the first failing command.
  func makeProject(_ script: String) throws -> ProjectFolder {
    let project = try ProjectFolder(
      services: "app: {command: [bash, -e, /p/script], volumes: ['.:/p:ro', 'data:/data']}")
    try project.write("script", script)
    return project
  }

  /// Runs the project, expects a valid and reproducible run, and returns the log of `app`.
  func run(_ project: ProjectFolder, _ flags: String = "") throws -> [String] {
    let (code, text) = try project.eddy("simulate . --until app \(flags)")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "reproducible: yes")
    return try project.lines("node-logs/app.log")
  }

  /// The values of the log lines that end with `key=value`.
  func values(_ key: String, in log: [String]) -> [String] {
    var found: [String] = []
    for line in log {
      let word = String(line.split(separator: " ").last ?? "")
      if word.hasPrefix(key + "=") { found.append(String(word.dropFirst(key.count + 1))) }
    }
    return found
  }

  // MARK: - /proc and /sys

  @Test func `a socket that is bound through a link in proc belongs to the run`() throws {
    let script = #"""
      cd /data
      python3 -S - <<'END'
      import os, socket
      fd = os.open(".", os.O_RDONLY)
      for number, directory in enumerate(["/proc/self/cwd", f"/proc/thread-self/fd/{fd}", "/proc/self/root/data"]):
          listener = socket.socket(socket.AF_UNIX)
          listener.bind(f"{directory}/s{number}")
          listener.listen()
          socket.socket(socket.AF_UNIX).connect(f"/data/s{number}")
          print(f"connected={number}")
      END
      """#
    expectEqual(values("connected", in: try run(makeProject(script))), ["0", "1", "2"])
  }

  @Test func `timestamps follow unusual ways to change a file`() throws {
    let script = #"""
      cd /data
      python3 -S - <<'END'
      import ctypes, mmap, os, sys, time
      def report(name):
          print(f"{name}={int(os.stat(name).st_mtime)}", file=sys.stderr)
      fd = os.open("link", os.O_CREAT | os.O_RDWR)
      os.write(fd, b"x")
      os.utime(f"/proc/self/fd/{fd}", (1000, 1000))
      mmap.mmap(fd, 1)
      report("link")
      open("late", "w").close()
      ctypes.CDLL(None).syscall(132, b"late", (ctypes.c_long * 2)(2200000000, 2200000000))
      report("late")
      os.close(1)
      os.open("output", os.O_CREAT | os.O_WRONLY)
      time.sleep(5)
      os.write(1, b"x")
      print(f"age={int(time.time() - os.stat('output').st_mtime)}", file=sys.stderr)
      END
      """#
    let log = try run(makeProject(script))
    expectEqual(["link", "late", "age"].flatMap { values($0, in: log) }, ["1000", "2200000000", "0"])
  }

  @Test func `random UUIDs and the boot ID follow the seed`() throws {
    let script = #"""
      for name in uuid boot_id uuid boot_id; do
        value=$(cat /proc/sys/kernel/random/$name)
        echo "$name=$value"
        [[ $value =~ ^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$ ]]
      done
      """#
    let project = try makeProject(script)
    let first = try run(project, "--seed 1")
    let again = try run(project, "--seed 1")
    let other = try run(project, "--seed 2")
    expectEqual(first, again)
    let uuids = values("uuid", in: first)
    let bootIDs = values("boot_id", in: first)
    expectEqual(Set(uuids).count, 2)
    expectEqual(bootIDs.count, 2)
    expectEqual(Set(bootIDs).count, 1)
    #expect(Set(uuids).isDisjoint(with: values("uuid", in: other)))
    #expect(Set(bootIDs).isDisjoint(with: values("boot_id", in: other)))
  }

  @Test func `the uptime follows the virtual clock`() throws {
    let script = #"""
      read before idle < /proc/uptime
      sleep 10
      read after idle < /proc/uptime
      echo "elapsed=$(((10#${after/./} - 10#${before/./} + 50) / 100))"
      """#
    let log = try run(makeProject(script))
    expectEqual(values("elapsed", in: log), ["10"], "\(log)")
  }

  @Test(
    arguments: [
      "uptime"
    ])
  func `a file in proc is identical in two runs`(name: String) throws {
    let project = try makeProject("sleep 1; grep . /proc/\(name)")
    let first = try run(project)
    let again = try run(project)
    expectEqual(first, again)
  }

  @Test func `the machine has one CPU, 8 GiB of memory and a fixed kernel release`() throws {
    let script = #"""
      echo "online=$(getconf _NPROCESSORS_ONLN)"
      echo "configured=$(getconf _NPROCESSORS_CONF)"
      echo "processors=$(grep -c ^processor /proc/cpuinfo)"
      while read key size unit; do
        if test "$key" = MemTotal:; then echo "memory=$size$unit"; fi
      done < /proc/meminfo
      echo "release=$(uname -r)"
      """#
    let log = try run(makeProject(script))
    expectEqual(values("online", in: log), ["1"])
    expectEqual(values("configured", in: log), ["1"])
    expectEqual(values("processors", in: log), ["1"])
    expectEqual(values("memory", in: log), ["8388608kB"])
    expectEqual(values("release", in: log), ["5.15.0"])
  }

  @Test func `reading a host file that is not modeled is reported`() throws {
    let project = try makeProject("cat /proc/interrupts > /dev/null")
    let (_, text) = try project.eddy("simulate . --until app")
    expectContains(text, "reproducible: no")
    expectContains(text, "app read /proc/interrupts")
  }

  // MARK: - File timestamps

  @Test(arguments: ["/data", "/tmp"]) func `find selects files by their virtual age`(directory: String) throws
  {
    let script = #"""
      mkdir work
      touch work/old
      sleep 240
      touch work/new
      find work -type f -mmin +2 -printf 'stale=%f\n'
      find work -type f -mmin -2 -printf 'fresh=%f\n'
      """#
    let project = try makeProject("cd \(directory)\n" + script)
    let log = try run(project, "--time-limit 600")
    expectEqual(values("stale", in: log), ["old"])
    expectEqual(values("fresh", in: log), ["new"])
  }

  // MARK: - Reproducibility

  @Test func `a run does not depend on the CPU affinity, time zone, locale or working directory`() throws {
    let script = #"""
      # A service without an image inherits TZ, like the rest of the host's installation.
      date -u
      pwd
      echo "$LANG"
      nproc
      getconf _NPROCESSORS_ONLN
      grep Cpus_allowed /proc/self/status
      cat /proc/sys/kernel/random/uuid
      printf '%s\n' b A a B | sort
      touch /data/file
      TZ=UTC ls -l /data/file
      """#
    let project = try makeProject(script)
    let simulate = "eddy simulate $root/compose.yaml --until app --seed 3 --store $root/store"
    let first = try project.shell("root=$PWD; TZ=UTC LANG=C \(simulate)")
    let firstLog = try project.lines("node-logs/app.log")
    // The last CPU that this process may use.
    let cpu = "$(taskset -pc $$ | grep -o '[0-9]*$')"
    let second = try project.shell(
      "root=$PWD; mkdir other; cd other; TZ=JST-9 LANG=C.UTF-8 taskset -c \(cpu) \(simulate)")
    let secondLog = try project.lines("node-logs/app.log")
    expectEqual(first.code, 0, "\(first.text) \(second.text)")
    expectEqual(second.code, 0, "\(first.text) \(second.text)")
    expectEqual(firstLog, secondLog)
    let firstDigest = first.text.split(separator: "\n").first { $0.hasPrefix("digest:") }
    let secondDigest = second.text.split(separator: "\n").first { $0.hasPrefix("digest:") }
    expectNotNil(firstDigest, "\(first.text) \(second.text)")
    expectEqual(firstDigest, secondDigest, "\(first.text) \(second.text)")
  }

  @Test func `verify compares logs`() throws {
    // The host's kernel gives each pipe a new inode number.
    let project = try makeProject("stat -L -c %i /proc/self/fd/1")
    let (_, text) = try project.eddy("simulate . --until app --verify")
    expectContains(text, "reproducible: no")
  }

  // MARK: - Unix sockets

  @Test(arguments: ["SOCK_STREAM"], ["plain", "through proc", "not UTF-8"])
  func `a program reaches its own Unix socket but not one outside the simulation`(type: String, path: String)
    throws
  {
    let node = #"""
      #!/usr/bin/env python3
      import errno, socket, sys
      kind, directory = getattr(socket, sys.argv[1]), sys.argv[2]
      if sys.argv[3] == "through proc":
          directory = "/proc/self/root" + directory
      if sys.argv[3] == "not UTF-8":
          directory += "/\udce9"
      def send(name):
          with socket.socket(socket.AF_UNIX, kind) as sender:
              try:
                  if kind == socket.SOCK_STREAM:
                      sender.connect(f"{directory}/{name}.sock")
                      sender.send(b"hello")
                  else:
                      sender.sendto(b"hello", f"{directory}/{name}.sock")
                  print(f"{name}=sent", file=sys.stderr)
              except OSError as error:
                  print(f"{name}={errno.errorcode[error.errno]}", file=sys.stderr)
      send("outside")
      with socket.socket(socket.AF_UNIX, kind) as own:
          own.bind(f"{directory}/inside.sock")
          if kind == socket.SOCK_STREAM:
              own.listen()
          send("inside")
          with own.accept()[0] if kind == socket.SOCK_STREAM else own as receiver:
              print("received=" + receiver.recv(5).decode(), file=sys.stderr)
      """#
    let driver = #"""
      import os, select, socket, subprocess, sys
      kind = getattr(socket, sys.argv[1])
      directory = "\udce9" if sys.argv[2] == "not UTF-8" else "."
      os.makedirs(directory, exist_ok=True)
      with socket.socket(socket.AF_UNIX, kind) as outside:
          outside.bind(directory + "/outside.sock")
          if kind == socket.SOCK_STREAM:
              outside.listen()
          simulate = "eddy simulate --bin ./node.py --check none --node-count 1 --".split()
          code = subprocess.call(simulate + [sys.argv[1], os.getcwd(), sys.argv[2]])
          print("pending:", len(select.select([outside], [], [], 0)[0]))
      sys.exit(code)
      """#
    let project = try ProjectFolder(services: "")
    try project.write("node.py", node)
    try project.write("driver.py", driver)
    let (code, text) = try project.shell("rm compose.yaml; python3 -S driver.py \(type) '\(path)'")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "pending: 0")
    expectContains(text, "/outside.sock")
    let log = try project.lines("node-logs/n0.log")
    expectEqual(values("outside", in: log), ["ECONNREFUSED"])
    expectEqual(values("inside", in: log), ["sent"])
    expectEqual(values("received", in: log), ["hello"])
  }
}
