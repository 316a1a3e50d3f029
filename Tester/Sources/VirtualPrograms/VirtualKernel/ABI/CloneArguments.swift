/// The arguments of clone(2) and clone3(2) that the model needs.
struct CloneArguments {
  var flags: UInt64 = 0
  /// `child_tid` if the flags include `CLONE_CHILD_CLEARTID`, and otherwise 0.
  var clearChildTID: UInt64 = 0
}

extension CloneArguments {
  init(_ call: Syscall, _ host: any HostKernel, _ process: VirtualProcess) {
    var childTID = call.arguments[3]
    flags = call.arguments[0]
    if call.number == .clone3 {
      // struct clone_args begins with flags, pidfd and child_tid.
      let words = host.words(3, at: call.arguments[0], of: process) ?? [0, 0, 0]
      flags = words[0]
      childTID = words[2]
    }
    if flags & CLONE_CHILD_CLEARTID != 0 { clearChildTID = childTID }
  }
}

/// The arguments of wait4(2) and waitid(2).
struct WaitArguments {
  enum Children {
    case process(Int32)
    case pidfd(Int32)
    /// Any child, or a process group. The model does not know which children a group has.
    case any
  }

  let children: Children
  let options: Int32
  let rusage: UInt64

  init(_ call: Syscall) {
    let isWait4 = call.number == .wait4
    let id = call.int(isWait4 ? 0 : 1)
    children =
      switch isWait4 ? P_PID : call.int(0) {
      case P_PID where id > 0: .process(id)
      case P_PIDFD: .pidfd(id)
      default: .any
      }
    options = call.int(isWait4 ? 2 : 3)
    rusage = call.arguments[isWait4 ? 3 : 4]
  }
}

/// `struct rusage`. Every field after the user CPU time is 0.
struct ResourceUsage: BitwiseCopyable {
  var userTime = TimeValue(timevalOf: 0)
  private let otherFields = [16 of Int](repeating: 0)

  init(cpuTime: Int = 0) { userTime = TimeValue(timevalOf: cpuTime) }
}

extension Syscall {
  /// `tidptr` of set_tid_address(2).
  var tidAddress: UInt64 { arguments[0] }

  /// The signal of kill(2) or of a variant. Nil for other calls.
  package var sentSignal: Int32? {
    switch number {
    case .kill, .tkill, .rt_sigqueueinfo, .pidfd_send_signal: return int(1)
    case .tgkill, .rt_tgsigqueueinfo: return int(2)
    default: return nil
    }
  }

  /// The signal of rt_sigaction(2), and the address of its new action.
  var sigaction: (signal: Int32, action: UInt64) { (int(0), arguments[1]) }

  /// The address of the signal set of rt_sigsuspend(2) or rt_sigtimedwait(2), and of the latter's timeout.
  var signalWait: (set: UInt64, timeout: UInt64) { (arguments[0], arguments[2]) }
}
