import EddyServices

extension Value {
  /// An entry of the `tmpfs` key, such as `/data:uid=1000,mode=0700`.
  func shortTmpfs(notes: Notes) throws -> ServiceFiles.Mount {
    let (target, options) = try text().cut(at: ":")
    var mount = ServiceFiles.Mount(.memory, at: try with(.text(target)).absolutePath())
    for option in options?.split(separator: ",") ?? [] {
      let (name, written) = String(option).cut(at: "=")
      let value = entry("the tmpfs option \(name)", written ?? "")
      switch name {
      case "ro", "rw": mount.isReadOnly = name == "ro"
      case "mode": mount.tmpfs.mode = try value.permissions(radix: 8)
      case "uid": mount.tmpfs.uid = UInt32(try value.count())
      case "gid": mount.tmpfs.gid = UInt32(try value.count())
      // A percentage would depend on the host's memory.
      case "size" where written?.hasSuffix("%") != true: mount.tmpfs.size = try value.byteCount()
      case "exec", "nosuid", "nodev", "defaults": break
      default: notes.ignore("tmpfs option \(name)", at: place)
      }
    }
    return mount
  }

  /// The `tmpfs` section of an entry of `volumes`.
  func longTmpfsOptions() throws -> TmpfsOptions {
    var options = TmpfsOptions()
    options.size = try self["size"]?.byteCount()
    options.mode = try self["mode"]?.fileMode() ?? options.mode
    return options
  }

  /// A YAML number, which is octal only with a leading zero.
  func fileMode() throws -> UInt32 { try permissions(radix: scalar?.hasPrefix("0") == true ? 8 : 10) }

  private func permissions(radix: Int) throws -> UInt32 {
    guard let mode = UInt32(try text().trimmingPrefix("0o"), radix: radix), mode <= 0o7777 else {
      throw mismatch("a file mode, such as 0755")
    }
    return mode
  }
}
