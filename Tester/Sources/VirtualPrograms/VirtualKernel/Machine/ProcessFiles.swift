/// Removes what depends on the host from the files in `/proc/PID`: memory and CPU usage, and scheduling.
enum ProcessFiles {
  /// The state of a live process as programs see it. To Linux, a traced thread that is not running is always stopped.
  enum State: String {
    case running = "R (running)"
    case sleeping = "S (sleeping)"
    case stopped = "T (stopped)"

    func text(real: Substring) -> String { real.hasPrefix("Z") ? "Z (zombie)" : rawValue }
  }

  /// The files whose real content is the same in every run on one machine, apart from device and inode numbers.
  static let reproducibleFiles: Set<Substring> = [
    "cmdline", "comm", "environ", "auxv", "maps", "mem", "limits", "children", "fdinfo", "net",
    "attr", "uid_map",
    "gid_map", "setgroups", "oom_score_adj", "oom_adj", "coredump_filter", "loginuid", "sessionid",
    "personality",
  ]

  /// The content of a file. Nil if the model does not have the file.
  ///
  /// - Parameters:
  ///   - state: That of the process which the file describes.
  ///   - startTime: When the process started, in clock ticks since the boot.
  ///   - real: Reads the real file.
  static func content(of name: Substring, state: State, startTime: Int, real: () -> String) -> String? {
    switch name {
    case "stat": stat(real(), startTime: startTime, state: state)
    case "status": status(real(), state: state)
    case "statm": "0 0 0 0 0 0 0\n"
    case "schedstat": "0 0 0\n"
    case "oom_score", "wchan": "0\n"
    case "cgroup": "0::/\n"
    case "cpuset": "/\n"
    case "numa_maps": mapLines(of: real()) { "\($0.prefix { !$0.isWhitespace }) default" }
    case "io": mapLines(of: real()) { "\($0.prefix { $0 != ":" }): 0" }
    case "smaps", "smaps_rollup":
      mapLines(of: real()) { line in
        let key = line.prefix { $0 != ":" }
        return line.hasSuffix(" kB") && !key.hasSuffix("Size") ? "\(key): 0 kB" : String(line)
      }
    // Every number is a counter.
    case "net/snmp", "net/netstat", "net/sockstat", "net/sockstat6":
      mapLines(of: real()) {
        $0.split(separator: " ").map { Int($0) == nil ? $0 : "0" }.joined(separator: " ")
      }
    case "net/snmp6": mapLines(of: real()) { "\($0.prefix { !$0.isWhitespace })\t0" }
    // The counters of the interfaces follow two header lines.
    case "net/dev":
      mapLines(of: real()) {
        $0.contains("|") ? String($0) : "\($0.prefix { $0 != ":" }):" + String(repeating: " 0", count: 16)
      }
    default: nil
    }
  }

  private static func mapLines(of text: String, _ transform: (Substring) -> String?) -> String {
    text.utf8.split(separator: UInt8(ascii: "\n")).compactMap { transform(Substring($0)) }.map { $0 + "\n" }
      .joined()
  }

  private static func stat(_ text: String, startTime: Int, state: State) -> String {
    // The program's name is in parentheses, and may contain spaces.
    guard let nameEnd = text.lastIndex(of: ")") else { return text }
    let fields = text[text.index(after: nameEnd)...].split { $0 == " " || $0 == "\n" }.enumerated().map {
      index, real -> Substring in
      // The numbers of proc_pid_stat(5).
      switch index + 3 {
      case 3: state.text(real: real).prefix(1)
      case 18: "20"
      case 22: Substring(String(startTime))
      // Flags, page faults, CPU times, nice, memory, wchan, processor and delays.
      case 9...17, 19, 23, 24, 35, 39, 42...44: "0"
      default: real
      }
    }
    return text[...nameEnd] + " " + fields.joined(separator: " ") + "\n"
  }

  private static func status(_ text: String, state: State) -> String {
    mapLines(of: text) { line in
      let key = line.prefix { $0 != ":" }
      switch key {
      case "Name", "Umask", "Tgid", "Pid", "PPid", "Uid", "Gid", "FDSize", "Groups", "NStgid", "NSpid",
        "NSpgid", "NSsid",
        "Threads", "SigPnd", "ShdPnd", "SigBlk", "SigIgn", "SigCgt", "CapInh", "CapPrm", "CapEff", "CapBnd",
        "CapAmb",
        "NoNewPrivs", "Seccomp", "Seccomp_filters":
        return String(line)
      case "State": return "State:\t" + state.text(real: line.dropFirst("State:\t".count))
      case "Cpus_allowed", "Mems_allowed": return "\(key):\t1"
      case "TracerPid", "Cpus_allowed_list", "Mems_allowed_list", "voluntary_ctxt_switches",
        "nonvoluntary_ctxt_switches":
        return "\(key):\t0"
      default: return key.hasPrefix("Vm") || key.hasPrefix("Rss") ? "\(key):\t       0 kB" : nil
      }
    }
  }
}
