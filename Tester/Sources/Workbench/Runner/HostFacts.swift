import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyVirtualProcesses

/// The properties of a machine that can reach a simulated program. Most runs do not depend on them.
package struct HostFacts {
  /// By their keys in `replay.json`. A fact that is not known has no entry.
  package var values: [String: String] = [:]

  private static let limitPrefix = "hard-limit-"
  private static let nouns: [String: String] = [
    "kernel": "the kernel", "cpu": "the CPU", "cpuid-trapping": "cpuid trapping",
    "tmp-file-system": "the file system of /tmp",
  ]

  /// The facts that both machines have recorded and that differ, in words.
  package func differences(from earlier: HostFacts) -> [String] {
    values.keys.sorted().compactMap { (key: String) -> String? in
      guard let now = values[key], let before = earlier.values[key], now != before else { return nil }
      let resource: String = String(key.dropFirst(Self.limitPrefix.count)).replacing("-", with: " ")
      let noun: String = Self.nouns[key] ?? "the hard limit on \(resource)"
      return "\(noun) is \(now), and was \(before.visible(limit: 120))"
    }
  }

  /// Whether `cpuid` gives programs other answers.
  package func hasOtherCPU(than earlier: HostFacts) -> Bool {
    let keys: [String] = ["cpu", "cpuid-trapping"]
    return keys.contains { (key: String) -> Bool in
      earlier.values[key] != nil && earlier.values[key] != values[key]
    }
  }
}

extension HostFacts {
  static var ofThisMachine: HostFacts {
    HostFacts(temporaryDirectory: Paths.real("/tmp") ?? "/tmp") { (path: String) -> [UInt8] in
      (try? FileSystem.bytes(of: "/proc/" + path)) ?? []
    }
  }

  /// - Parameter read: Returns a file below `/proc`.
  package init(temporaryDirectory: String, read: (String) -> [UInt8]) {
    func lines(_ path: String) -> [String] {
      read(path).split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
    }
    func words(_ text: Substring) -> [String] {
      text.split(whereSeparator: \.isWhitespace).map { String($0) }
    }
    let cpu: [String] = lines("cpuinfo")
    func field(_ name: String) -> String {
      let line: String = cpu.first(where: { $0.hasPrefix(name + "\t") }) ?? ""
      return words(line.drop(while: { $0 != ":" }).dropFirst()).joined(separator: " ")
    }
    values["kernel"] = lines("sys/kernel/osrelease").first
    // A hypervisor may give several generations the same name.
    values["cpu"] = "\(field("model name")) (family \(field("cpu family")), model \(field("model")))"
    values["cpuid-trapping"] = field("flags").contains("cpuid_fault") ? "available" : "unavailable"
    for (number, line) in lines("self/limits").dropFirst().enumerated() {
      // The first column is as wide as 25 characters, and starts with "Max".
      let resource: String = words(line.prefix(25)).dropFirst().joined(separator: "-")
      let text: String = words(line.dropFirst(25)).dropFirst().first ?? ""
      let highest: UInt64 = MachineAbilities.highestLimit(of: number)
      values[Self.limitPrefix + resource] = (UInt64(text) ?? UInt64.max) > highest ? String(highest) : text
    }
    var longest: Int = 0
    for line in lines("self/mounts") {
      let fields: [String] = words(line[...])
      guard fields.count > 2, fields[1].count >= longest,
        temporaryDirectory.pathNames.starts(with: fields[1].pathNames)
      else { continue }
      longest = fields[1].count
      values["tmp-file-system"] = fields[2]
    }
  }
}
