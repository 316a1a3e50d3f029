import EddyWire

/// The machine that every node sees: one CPU and an idle system. `sysfs.c` has its files in `/sys`.
struct SimulatedMachine {
  static let release = "5.15.0"
  static let version = "#1 SMP"
  /// The nanoseconds of a clock tick in times(2) and `/proc/stat`: `USER_HZ` is 100.
  static let clockTick = 10_000_000

  /// Both in nanoseconds.
  var uptime: Int
  var bootTime: Int
  var bootID: UInt64
  /// In bytes. Half of it is free.
  var memory: UInt64
  var hasCgroup: Bool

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
    case "meminfo": return memoryInfo
    case "vmstat":
      return
        "nr_free_pages \(memory / 2 / 4096)\npgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0\n"
    case "cgroups":
      // The JVM recognizes cgroup v2 by controllers that are enabled, but belong to no hierarchy.
      let names: [String] = hasCgroup ? ["cpuset", "cpu", "cpuacct", "blkio", "memory", "pids"] : []
      let rows: String = names.map { "\($0)\t0\t1\t1\n" }.joined()
      return "#subsys_name\thierarchy\tnum_cgroups\tenabled\n" + rows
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

  private var memoryInfo: String {
    let freeMemory: UInt64 = memory / 2
    let unused = [
      "Buffers", "Cached", "SwapCached", "Active", "Inactive", "SwapTotal", "SwapFree", "Dirty", "Shmem",
      "Slab", "SReclaimable", "Committed_AS",
    ]
    let sizes: [(String, UInt64)] =
      [("MemTotal", memory), ("MemFree", freeMemory), ("MemAvailable", freeMemory)]
      + unused.map { ($0, 0) }
      + [("Hugepagesize", 2 << 20)]
    return sizes.map { name, bytes in
      let size = String(bytes >> 10)
      return name + ":" + String(repeating: " ", count: 23 - name.count - size.count) + size + " kB\n"
    }.joined()
  }

  private static let fixedFiles: [String: String] = {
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
        "vm/zone_reclaim_mode": "0", "vm/overcommit_ratio": "50", "vm/dirty_ratio": "20",
        "vm/dirty_background_ratio": "10", "vm/dirty_bytes": "0", "vm/dirty_background_bytes": "0",
        "vm/min_free_kbytes": "67584", "kernel/numa_balancing": "0", "kernel/core_uses_pid": "0",
        "kernel/task_delayacct": "0", "kernel/overflowuid": "65534", "kernel/overflowgid": "65534",
        "fs/aio-max-nr": "1048576", "fs/aio-nr": "0", "fs/suid_dumpable": "0",
        "fs/inotify/max_user_watches": "65536", "fs/inotify/max_user_instances": "128",
        "fs/inotify/max_queued_events": "16384",
      ] as KeyValuePairs<String, String>
    var files = [
      "loadavg": "0.00 0.00 0.00 1/100 100\n",
      "version": "Linux version \(release) (eddy) \(version)\n",
      "cmdline": "root=/dev/sda1 rw\n",
      "filesystems": "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tdevpts\n\text4\n",
      "swaps": "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n",
      "partitions": "major minor  #blocks  name\n\n   8        1  104857600 sda1\n",
      "diskstats": "   8       1 sda1 0 0 0 0 0 0 0 0 0 0 0\n",
      "modules": "",
    ]
    for (name, value) in settings { files["sys/" + name] = value + "\n" }
    let idle = "avg10=0.00 avg60=0.00 avg300=0.00 total=0\n"
    for name in ["cpu", "io", "memory"] { files["pressure/" + name] = "some \(idle)full \(idle)" }
    files["pressure/irq"] = "full \(idle)"
    return files
  }()
}
