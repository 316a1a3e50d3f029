/// `/proc/cpuinfo` of the simulated machine.
enum CPUInfo {
  private static let baseFlags =
    "fpu tsc cx8 cmov mmx fxsr sse sse2 syscall nx lm constant_tsc nonstop_tsc pni ssse3 cx16 sse4_1 sse4_2 popcnt"

  /// Instruction sets that `cpuid` shows if the host has them. `processor.c` hides others, such as `rdrand`.
  private static let extensions: Set<Substring> = [
    "3dnowprefetch", "abm", "adx", "aes", "bmi1", "bmi2", "clflush", "clflushopt", "clwb", "erms", "f16c",
    "fma",
    "fma4", "fsgsbase", "fsrm", "gfni", "lahf_lm", "movbe", "pclmulqdq", "rdtscp", "sha_ni", "sse4a", "vaes",
    "vpclmulqdq",
  ]
  private static let families: [String] = ["amx", "avx", "xsave"]

  /// - Parameter real: The host's file.
  static func text(real: String) -> String {
    let lines: [Substring] = real.split(whereSeparator: \.isNewline)
    let line: Substring = lines.first(where: { $0.hasPrefix("flags") }) ?? ""
    var flags = baseFlags
    for flag in line.split(whereSeparator: \.isWhitespace).sorted() {
      let isInFamily = families.contains { flag.hasPrefix($0) }
      if isInFamily || extensions.contains(flag) { flags += " \(flag)" }
    }
    let fields: KeyValuePairs<String, String> = [
      "processor": "0", "vendor_id": "GenuineIntel", "cpu family": "6", "model": "0",
      "model name": "Eddy virtual CPU", "cpu MHz": "1000.000", "physical id": "0", "siblings": "1",
      "core id": "0", "cpu cores": "1", "flags": flags,
    ]
    return fields.map { "\($0.key)\t: \($0.value)\n" }.joined() + "\n"
  }
}
