/// A mount as `/proc/PID/mountinfo` shows it. The real table depends on the host, and on what else runs there.
package struct MountEntry: Sendable {
  private let target: String
  private let type: String
  private let options: String

  /// - Parameter target: An absolute path without symbolic links.
  package init(_ target: String, type: String, options: String) {
    (self.target, self.type, self.options) = (target, type, options)
  }

  /// The last component of its path.
  package var name: [UInt8] { Array(target.utf8.reversed().prefix { $0 != UInt8(ascii: "/") }.reversed()) }

  /// The mounts of a node.
  ///
  /// - Parameter serviceMounts: The mounts in the Compose file; nil if the node is no service.
  static func table(with serviceMounts: [MountEntry]?) -> [MountEntry] {
    let restricted = "nosuid,nodev,noexec,relatime"
    let root = MountEntry("/", type: "ext4", options: "rw,relatime")
    let proc = MountEntry("/proc", type: "proc", options: "rw,\(restricted)")
    let memory = MountEntry("/dev/shm", type: "tmpfs", options: "rw,nosuid,nodev")
    guard let serviceMounts else { return [root, proc, memory] }
    let standard: [MountEntry] = [
      root, proc, MountEntry("/dev", type: "tmpfs", options: "rw,nosuid"),
      MountEntry("/dev/pts", type: "devpts", options: "rw,nosuid,noexec,relatime"), memory,
      MountEntry("/sys", type: "sysfs", options: "ro,\(restricted)"),
      MountEntry("/sys/fs/cgroup", type: "cgroup2", options: "ro,\(restricted)"),
    ]
    return standard + serviceMounts
  }

  /// The content of `mountinfo`. Volumes appear as bind mounts of directories on the root device.
  static func mountInfo(_ table: [MountEntry]) -> String {
    var text = ""
    for (index, entry) in table.enumerated() {
      let path: String = entry.target + "/"
      let parent: Int = table[..<index].lastIndex(where: { path.hasPrefix($0.target + "/") }) ?? 0
      let device: String = entry.isOnDisk ? "8:1" : "0:\(index + 1)"
      let root: String = entry.isOnDisk && index > 0 ? "/volumes/\(index + 1)" : "/"
      text += "\(index + 1) \(parent + 1) \(device) \(root) \(entry.escapedTarget) \(entry.options)"
      text += " - \(entry.type) \(entry.source) rw\n"
    }
    return text
  }

  /// The line in `mounts`, in the format of fstab(5).
  var fstabLine: String { "\(source) \(escapedTarget) \(type) \(options) 0 0\n" }

  private var isOnDisk: Bool { type == "ext4" }
  private var source: String { isOnDisk ? "/dev/sda1" : type }

  private var escapedTarget: String {
    let escapes: [Unicode.Scalar: String] = [" ": "\\040", "\t": "\\011", "\n": "\\012", "\\": "\\134"]
    var text = ""
    for scalar in target.unicodeScalars { text += escapes[scalar] ?? String(scalar) }
    return text
  }
}
