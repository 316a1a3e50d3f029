import EddyRunner
import TesterSupport
import Testing

@Suite(.threaded) struct HostFactsTests {
  private func facts(flags: String = "fpu", limit: Int = 4096, mount: String = "/tmpx") -> HostFacts {
    let above: String = String(repeating: "Another row\n", count: 8)
    let files: [String: String] = [
      "sys/kernel/osrelease": "6.1.0\n",
      "cpuinfo": "cpu family\t: 6\nmodel\t\t: 60\nmodel name\t: Haswell\nflags\t\t: \(flags)\n",
      "self/limits":
        "\(above)Max open files            1024                 \(limit)                 files\n",
      "self/mounts": "tmpfs \(mount) tmpfs rw 0 0\n/dev/sda1 / ext4 rw 0 0\n",
    ]
    return HostFacts(temporaryDirectory: "/tmp") { (path: String) -> [UInt8] in
      Array((files[path] ?? "").utf8)
    }
  }

  @Test func `only the facts that differ are named`() {
    let other: HostFacts = facts(flags: "fpu cpuid_fault", limit: 2048, mount: "/tmp")
    let expected: [String] = [
      "cpuid trapping is available, and was unavailable",
      "the hard limit on open files is 2048, and was 4096",
      "the file system of /tmp is tmpfs, and was ext4",
    ]
    expectEqual(other.differences(from: facts()), expected)
    expectEqual(other.values["cpu"], "Haswell (family 6, model 60)")
    expectTrue(other.hasOtherCPU(than: facts()))
    expectTrue(!facts(limit: 2048).hasOtherCPU(than: facts()))
  }

  @Test func `limits above those that programs get do not differ`() {
    expectEmpty(facts(limit: 65536).differences(from: facts(limit: 1 << 20)))
  }

  @Test func `facts that an earlier version did not record do not differ`() {
    var earlier: HostFacts = facts()
    earlier.values = [:]
    expectEmpty(facts().differences(from: earlier))
    expectTrue(!facts().hasOtherCPU(than: earlier))
  }
}
