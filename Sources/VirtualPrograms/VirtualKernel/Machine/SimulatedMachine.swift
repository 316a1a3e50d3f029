import EddyWire

/// The machine that every node sees: one CPU, 8 GiB of memory and an idle system. `sysfs.c` has its files in `/sys`.
struct SimulatedMachine {
  static let totalMemory: UInt64 = 8 << 30
  static let freeMemory: UInt64 = 4 << 30
  static let release = "5.15.0"
  static let version = "#1 SMP"
  /// The nanoseconds of a clock tick in times(2) and `/proc/stat`: `USER_HZ` is 100.
  static let clockTick = 10_000_000

  /// Both in nanoseconds.
  var uptime: Int
  var bootTime: Int
  var bootID: UInt64

  /// The content of a file in `/proc` that belongs to no process. Nil if the model does not have the file.
  func procFile(_ path: String) -> String? {
    let ticks = uptime / Self.clockTick
    switch path {
    case "uptime":
      let seconds = "\(ticks / 100).\(ticks / 10 % 10)\(ticks % 10)"
      return "\(seconds) \(seconds)\n"
    case "stat":
      let times = "0 0 0 \(ticks) 0 0 0 0 0 0"
      return """
        cpu  \(times)\ncpu0 \(times)\nintr 0\nctxt 0\nbtime \(bootTime / 1_000_000_000)\nprocesses 100
        procs_running 1\nprocs_blocked 0\nsoftirq 0 0 0 0 0 0 0 0 0 0 0\n
        """
    case "sys/kernel/random/boot_id":
      var random = SeededGenerator(seed: bootID)
      return Self.uuid(&random)
    default: return Self.fixedFiles[path]
    }
  }

  /// A version 4 UUID, with a newline.
  static func uuid(_ random: inout SeededGenerator) -> String {
    let halves = [random.next() & ~0xF000 | 0x4000, random.next() >> 2 | 1 << 63]
    var digits = halves.flatMap { half in
      stride(from: 60, through: 0, by: -4).map { String(half >> UInt64($0) & 0xF, radix: 16) }
    }
    for index in [20, 16, 12, 8] { digits.insert("-", at: index) }
    return digits.joined() + "\n"
  }

  private static let memoryInfo: String = {
    let unused = [
      "Buffers", "Cached", "SwapCached", "Active", "Inactive", "SwapTotal", "SwapFree", "Dirty", "Shmem",
      "Slab", "SReclaimable", "Committed_AS",
    ]
    let sizes: [(String, UInt64)] =
      [("MemTotal", totalMemory), ("MemFree", freeMemory), ("MemAvailable", freeMemory)]
      + unused.map { ($0, 0) }
      + [("Hugepagesize", 2 << 20)]
    return sizes.map { name, bytes in
      let size = String(bytes >> 10)
      return name + ":" + String(repeating: " ", count: 23 - name.count - size.count) + size + " kB\n"
    }.joined()
  }()

  private static let fixedFiles: [String: String] = {
    let cpu =
      [
        "processor": "0", "vendor_id": "GenuineIntel", "cpu family": "6", "model": "0",
        "model name": "Eddy virtual CPU",
        "cpu MHz": "1000.000", "physical id": "0", "siblings": "1", "core id": "0", "cpu cores": "1",
        "flags":
          "fpu tsc cx8 cmov mmx fxsr sse sse2 syscall nx lm constant_tsc nonstop_tsc pni ssse3 cx16 sse4_1 sse4_2 popcnt",
      ] as KeyValuePairs
    let settings =
      [
        "kernel/ostype": "Linux", "kernel/osrelease": release, "kernel/version": version,
        "kernel/pid_max": "4194304",
        "kernel/threads-max": "63000", "kernel/ngroups_max": "65536", "kernel/cap_last_cap": "40",
        "kernel/core_pattern": "core",
        "kernel/random/entropy_avail": "256", "kernel/random/poolsize": "256", "crypto/fips_enabled": "0",
        "vm/overcommit_memory": "1", "vm/max_map_count": "262144", "vm/swappiness": "60",
        "vm/nr_hugepages": "0",
        "vm/mmap_min_addr": "65536", "fs/file-max": "1048576", "fs/file-nr": "100\t0\t1048576",
        "fs/nr_open": "1048576",
        "fs/pipe-max-size": "1048576", "net/core/somaxconn": "4096",
        "net/ipv4/ip_local_port_range": "32768\t60999",
      ] as KeyValuePairs
    var files = [
      "cpuinfo": cpu.map { "\($0.key)\t: \($0.value)\n" }.joined() + "\n",
      "meminfo": memoryInfo,
      "loadavg": "0.00 0.00 0.00 1/100 100\n",
      "version": "Linux version \(release) (eddy) \(version)\n",
      "cmdline": "root=/dev/sda1 rw\n",
      "filesystems": "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tdevpts\n\text4\n",
      "cgroups": "#subsys_name\thierarchy\tnum_cgroups\tenabled\n",
      "swaps": "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n",
      "partitions": "major minor  #blocks  name\n\n   8        1  104857600 sda1\n",
      "diskstats": "   8       1 sda1 0 0 0 0 0 0 0 0 0 0 0\n",
      "vmstat":
        "nr_free_pages \(freeMemory >> 12)\npgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0\n",
      "modules": "",
    ]
    for (name, value) in settings { files["sys/" + name] = value + "\n" }
    return files
  }()
}
