import TesterSupport
import Testing

/// What runtimes and entrypoint scripts find out about their container.
@Suite(.threaded, .needsNamespaces) struct ContainerFactsTests {
  func simulate(_ script: String, keys: String = "mem_limit: 0", flags: String = "") throws -> (
    passes: Bool, text: String
  ) {
    let project = try ProjectFolder(
      services: "app: {command: [bash, -ex, /p/script], volumes: ['.:/p:ro', 'data:/my data'], \(keys)}")
    try project.write("script", script)
    let (code, text) = try project.eddy("simulate . --until app \(flags)")
    return (code == 0 && text.contains("reproducible: yes"), text)
  }

  @Test func `mounts, routes, CPU flags and start times are those of a container`() throws {
    let script = #"""
      grep -F ' /my\040data rw' /proc/self/mountinfo
      grep ' /p ext4 ro' /proc/mounts
      test "$(< /sys/fs/cgroup/memory.max)" = max
      grep -E '^\S+\s00000000\s' /proc/net/route
      if /lib64/ld-linux-x86-64.so.2 --help | grep 'x86-64-v3 (supported'; then grep -w avx2 /proc/cpuinfo; fi
      if grep -w rdrand /proc/cpuinfo; then exit 1; fi
      cat /proc/pressure/* /proc/sys/vm/zone_reclaim_mode || true
      sleep 10
      test $(($(cut -d' ' -f22 /proc/self/stat) - $(cut -d' ' -f22 /proc/$$/stat))) -ge 1000
      """#
    let (passes, text) = try simulate(script)
    expectTrue(passes, "\(text)")
    expectLacks(text, "the host's setting")
  }

  @Test func `soft limits of the host do not reach a service`() throws {
    let project = try ProjectFolder(services: "app: {command: cat /proc/self/limits}")
    let run: String = "eddy simulate . --until app > /dev/null && eddy logs"
    let usual: String = try project.shell(run).text
    let lowered: String = try project.shell("ulimit -Sl 0 && ulimit -St 9999 && \(run)").text
    expectContains(usual, "Max locked memory", "\(usual)\(lowered)")
    expectEqual(usual, lowered, "\(usual)\(lowered)")
  }

  @Test func `an entrypoint that asks for higher limits gets the fixed ones`() throws {
    let script: String = """
      files=$(ulimit -Hn)
      test $files -le 65536
      ulimit -Sn 300
      test $(ulimit -n) = 300
      ulimit -n 1048576 -u unlimited
      test $(ulimit -n) = $files
      test $(ulimit -Hu) -le 15000
      """
    let (passes, text) = try simulate(script)
    expectTrue(passes, "\(text)")
  }

  @Test func `a UDP socket can connect to an outside address but not send to it`() throws {
    let (passes, text) = try simulate("exec 3> /dev/udp/192.0.2.1/9; if echo >&3; then exit 1; fi")
    expectTrue(passes, "\(text)")
  }

  @Test func `the cgroup shows mem_limit and the machine has room for it`() throws {
    let script = #"""
      test "$(< /sys/fs/cgroup/memory.max)" = $((12 << 30))
      test "$(stat -f -c %t /sys/fs/cgroup)" = 63677270
      grep ' /sys/fs/cgroup .* - cgroup2 ' /proc/self/mountinfo
      grep "MemTotal: *$((12 << 20)) kB" /proc/meminfo
      """#
    let (passes, text) = try simulate(script, keys: "mem_limit: 12g")
    expectTrue(passes, "\(text)")
  }

  @Test(arguments: [0, 1]) func `only a failed run suggests a date for a new certificate`(code: Int) throws {
    let (_, text) = try simulate("echo certificate is not yet valid; exit \(code)", flags: "--date 86400")
    expectEqual(text.contains("1970-01-02"), code == 1, "\(text)")
  }
}
