/// A path whose file a system call may create, change or remove.
package struct PathChange {
  /// When the call has an effect.
  package enum Condition { case always, exists, isMissing }

  /// Its address is 0 if the call names only the descriptor.
  package let path: FileCall.Path
  package let condition: Condition
  package let followsLink: Bool
  /// Whether the call opens the file, which is harmless for a device.
  package private(set) var opens: Bool = false

  private init(_ path: FileCall.Path, if condition: Condition, followsLink: Bool = false) {
    (self.path, self.condition, self.followsLink) = (path, condition, followsLink)
  }

  /// The calls that change a file, and that stop for no other reason.
  static let rules: [FilterRule] =
    [(SyscallNumber.open, 1), (.openat, 2)].map {
      FilterRule(number: $0, tests: [.argument($1, hasAnyOf: O_ACCMODE)])
    }
    + attributeCalls.map { FilterRule(number: $0, tests: []) }
  private static let attributeCalls: [SyscallNumber] = [
    .chown, .fchown, .lchown, .fchownat, .fchmodat2, .futimesat, .setxattr, .lsetxattr, .fsetxattr,
    .removexattr,
    .lremovexattr, .fremovexattr,
  ]
  private static let noFollow: Int32 = 0x100

  /// Whether a call has stopped only because of ``rules``.
  package static func isOnlyWatched(_ call: Syscall) -> Bool {
    guard call.number == .open || call.number == .openat else { return attributeCalls.contains(call.number) }
    let flags = FileCall.OpenFlags(call.int(call.number == .open ? 1 : 2))
    return !flags.creates && !flags.truncates && !flags.isTemporary
  }

  package static func all(in call: Syscall, _ host: any HostKernel, _ process: VirtualProcess) -> [PathChange]
  {
    func path(_ index: Int) -> FileCall.Path { FileCall.Path(address: call.arguments[index]) }
    switch call.number {
    case .chmod, .chown, .utime, .utimes, .setxattr, .removexattr, .truncate:
      return [PathChange(path(0), if: .exists, followsLink: true)]
    case .lchown, .lsetxattr, .lremovexattr: return [PathChange(path(0), if: .exists)]
    case .fchmod, .fchown, .fsetxattr, .fremovexattr:
      return [PathChange(FileCall.Path(address: 0, directory: call.fd), if: .exists)]
    case .fchmodat, .futimesat: return [PathChange(call.path(at: 0), if: .exists, followsLink: true)]
    case .fchownat, .fchmodat2, .utimensat:
      let flags: Int32 = call.int(call.number == .fchownat ? 4 : 3)
      return [PathChange(call.path(at: 0), if: .exists, followsLink: flags & noFollow == 0)]
    // A second name would let the program write to the file.
    case .link: return [PathChange(path(0), if: .exists), PathChange(path(1), if: .isMissing)]
    case .linkat:
      return [PathChange(call.path(at: 0), if: .exists), PathChange(call.path(at: 2), if: .isMissing)]
    case .bind:
      let address: UInt64 = call.arguments[1]
      guard host.load(UInt16.self, at: address, of: process).map(Int32.init) == AF_UNIX,
        call.arguments[2] > 2,
        host.load(UInt8.self, at: address + 2, of: process) != 0
      else { return [] }
      return [PathChange(FileCall.Path(address: address + 2), if: .isMissing)]
    case .write, .writev, .pwrite64, .pwritev, .pwritev2: return []
    default: return call.number.traits.usesDisk ? all(in: FileCall(call, host, process)) : []
    }
  }

  private static func all(in call: FileCall?) -> [PathChange] {
    switch call {
    case .open(let path, let flags)?:
      let changesContent: Bool = flags.isWritable || flags.truncates
      guard changesContent || flags.creates else { return [] }
      var change = PathChange(
        path, if: !changesContent ? .isMissing : flags.creates ? .always : .exists, followsLink: true)
      change.opens = true
      return [change]
    case .mkdir(let path)?: return [PathChange(path, if: .isMissing)]
    case .changeEntries(let paths, .create)?: return paths.map { PathChange($0, if: .isMissing) }
    case .changeEntries(let paths, _)?: return zip(paths, [.exists, .always]).map { PathChange($0, if: $1) }
    default: return []
    }
  }
}
