/// A row in the table of system calls. The seccomp filters are generated from this table.
package struct SyscallTraits: Sendable {
  /// When a call stops, and whether the stop is a point at which threads can switch.
  enum Scope {
    /// The call always stops, and counts against the time slice.
    case everyRun
    /// The call always stops, but counts only in a run with disks.
    case fileChange
    /// The call stops only so that the model can hide the host. It does not count.
    case query
    /// The call always stops on descriptors above 2. On the standard streams, the call stops only if the run asks for it.
    case output
  }

  /// What happens to a blocked call when a signal handler runs, as listed in signal(7).
  enum Interruption {
    /// The call is restarted if the handler has `SA_RESTART`, and otherwise fails with `EINTR`.
    case restartable
    /// The call fails with `EINTR`.
    case fails
    /// The call blocks only in the model, so it is always restarted.
    case transparent
  }

  var scope = Scope.everyRun
  /// The call stops if its arguments pass all tests of any element.
  var conditions: [[ArgumentTest]] = [[]]
  /// The tests that the arguments must pass to be served by a seccomp notification. Nil if the call always needs ptrace.
  ///
  /// A notification suits a frequent call that sends no signal and is rarely rewritten or observed. The call must also
  /// ignore the upper half of its sixth argument, where the tracer marks a call that has to stop by ptrace.
  var notification: [ArgumentTest]?
  /// Whether the result depends on the data in a socket.
  var readsSockets = false
  /// Whether the call waits for a descriptor, and then consumes something that another thread could consume too.
  var consumesReadiness = false
  /// Whether the call may change a file or wait for the disk.
  package var usesDisk = false
  var interruption = Interruption.transparent
  /// About how many nanoseconds the call takes on Linux. See ``CPUBudget``.
  package var cost = 1_000
}

extension SyscallNumber {
  package var traits: SyscallTraits { Self.table[Int(rawValue)] }

  private static let table: [SyscallTraits] = (0...(allCases.map(\.rawValue).max() ?? 0)).map {
    SyscallNumber(rawValue: $0)?.row ?? SyscallTraits()
  }

  private var row: SyscallTraits {
    typealias Row = SyscallTraits
    switch self {
    // Reading and writing.
    case .read, .readv, .recvmsg:
      return Row(notification: [], readsSockets: true, consumesReadiness: true, interruption: .restartable)
    case .recvfrom:
      return Row(
        notification: .isNull(4), readsSockets: true, consumesReadiness: true, interruption: .restartable)
    case .accept, .accept4, .recvmmsg:
      return Row(readsSockets: true, consumesReadiness: true, interruption: .restartable)
    case .write, .writev:
      return Row(
        scope: .output, notification: [.isNoStandardStream], consumesReadiness: true, usesDisk: true,
        interruption: .restartable, cost: 3_000)
    case .sendto, .sendmsg:
      return Row(notification: [], consumesReadiness: true, interruption: .restartable, cost: 10_000)
    case .sendmmsg: return Row(interruption: .restartable, cost: 10_000)
    case .sendfile, .splice: return Row(consumesReadiness: true, usesDisk: true, interruption: .restartable)
    case .tee: return Row(consumesReadiness: true, interruption: .restartable)

    // Sockets.
    case .socket, .bind, .listen, .shutdown: return Row(cost: 5_000)
    case .connect: return Row(readsSockets: true, interruption: .restartable, cost: 20_000)
    case .getsockname, .getpeername, .setsockopt: return Row(notification: [])
    case .getsockopt: return Row(notification: [], readsSockets: true)
    case .ioctl:
      let requests: [Int32] = [
        SIOCGIFNAME, SIOCGIFFLAGS, SIOCGIFMTU, SIOCGIFHWADDR, SIOCGIFINDEX, SIOCGIFTXQLEN,
      ]
      let ranges: [ClosedRange<Int32>] = [SIOCGIFADDR...SIOCGIFNETMASK] + requests.map { $0...$0 }
      return Row(conditions: ranges.map { [ArgumentTest.argument(1, isIn: $0)] })

    // Waiting for descriptors.
    case .poll, .ppoll: return Row(notification: [], readsSockets: true, interruption: .fails)
    case .select, .pselect6: return Row(readsSockets: true, interruption: .fails)
    case .epoll_wait:
      return Row(notification: [], readsSockets: true, consumesReadiness: true, interruption: .fails)
    case .epoll_pwait:
      return Row(notification: .isNull(4), readsSockets: true, consumesReadiness: true, interruption: .fails)
    case .epoll_pwait2: return Row(readsSockets: true, consumesReadiness: true, interruption: .fails)

    // Locks, semaphores and message queues.
    case .futex: return Row(notification: [], interruption: .restartable)
    case .flock:
      return Row(conditions: [[.argument(1, masked: LOCK_NB | LOCK_UN, is: 0)]], interruption: .restartable)
    case .fcntl:
      return Row(
        conditions: [[.argument(1, is: F_SETLKW)], [.argument(1, is: F_OFD_SETLKW)]],
        interruption: .restartable)
    case .mq_timedsend, .mq_timedreceive: return Row(interruption: .restartable)
    case .semop, .semtimedop, .msgsnd, .msgrcv: return Row(interruption: .fails)

    // Clocks and timers.
    case .nanosleep, .clock_nanosleep: return Row(notification: [], interruption: .fails)
    case .clock_gettime: return Row(notification: [])
    case .gettimeofday, .time, .clock_getres, .clock_settime, .settimeofday, .adjtimex, .clock_adjtime,
      .getitimer,
      .alarm, .setitimer, .timer_create, .timer_settime, .timer_gettime, .timer_getoverrun, .timer_delete,
      .timerfd_create, .timerfd_settime, .timerfd_gettime:
      return Row()

    // Threads, processes and signals.
    case .sched_yield: return Row(notification: [])
    // Python and Go query all 64 signals when they start.
    case .rt_sigaction:
      return Row(
        conditions: [false, true].map { [ArgumentTest(index: 1, isUpperHalf: $0, range: 1...UInt32.max)] })
    case .wait4, .waitid: return Row(interruption: .restartable)
    case .clone, .clone3, .set_tid_address, .exit, .exit_group, .pause, .rt_sigsuspend,
      .rt_sigtimedwait, .kill, .tkill, .tgkill, .rt_sigqueueinfo, .rt_tgsigqueueinfo, .pidfd_send_signal,
      .signalfd,
      .signalfd4:
      return Row()

    // Files.
    case .getdents, .getdents64: return Row()
    case .fsync, .fdatasync: return Row(notification: [], usesDisk: true)
    case .sync, .syncfs: return Row(usesDisk: true)
    case .pwrite64: return Row(scope: .fileChange, notification: [], usesDisk: true)
    case .open, .openat:
      let changesFile = O_CREAT | O_TRUNC | O_TMPFILE & ~O_DIRECTORY
      return Row(
        scope: .fileChange, conditions: [[.argument(self == .open ? 1 : 2, hasAnyOf: changesFile)]],
        usesDisk: true)
    case .mmap:
      let isFile = ArgumentTest.argument(3, masked: MAP_SHARED | MAP_ANONYMOUS, is: MAP_SHARED)
      return Row(
        scope: .fileChange, conditions: [[isFile, .argument(2, hasAnyOf: PROT_WRITE)]], usesDisk: true)
    case .openat2, .creat, .pwritev, .pwritev2, .copy_file_range, .truncate, .ftruncate,
      .fallocate, .msync,
      .mkdir, .mkdirat, .mknod, .mknodat, .link, .linkat, .symlink, .symlinkat, .rename, .renameat,
      .renameat2, .unlink,
      .unlinkat, .rmdir:
      return Row(scope: .fileChange, usesDisk: true)

    case .stat, .fstat, .lstat, .newfstatat:
      // The upper half of `EDDY_STATUS_PASSES`.
      let mark: UInt32 = 0x6EDD_57A7
      let others: [ClosedRange<UInt32>] = [0...(mark - 1), (mark + 1)...UInt32.max]
      return Row(
        scope: .query, conditions: others.map { [ArgumentTest(index: 5, isUpperHalf: true, range: $0)] },
        cost: 2_000)
    case .statx, .utimensat, .utimes, .utime, .chmod, .fchmod, .fchmodat:
      return Row(scope: .query, cost: 2_000)
    case .chown, .fchown, .lchown, .fchownat, .fchmodat2, .futimesat, .setxattr, .lsetxattr, .fsetxattr,
      .removexattr, .lremovexattr, .fremovexattr:
      return Row(scope: .query, conditions: [])
    case .pread64, .preadv, .preadv2: return Row(scope: .query)
    case .dup2, .dup3: return Row(scope: .query, conditions: [[.argument(1, isIn: 1...STDERR_FILENO)]])

    // Properties of the machine.
    case .uname: return Row(scope: .query)
    case .getrusage, .getrandom: return Row(notification: [])
    case .sysinfo, .statfs, .fstatfs, .times, .sched_setaffinity, .sched_getaffinity, .getcpu: return Row()

    // Unsupported calls.
    case .ptrace, .rseq, .io_setup, .io_uring_setup, .futex_waitv, .futex_wake, .futex_wait, .futex_requeue:
      return Row()
    }
  }

  /// Whether a stop at the call leaves the thread's time slice as it is.
  package func isFree(hasDisk: Bool) -> Bool {
    traits.scope == .query || traits.scope == .fileChange && !hasDisk
  }

  /// Whether the call may read or change the timestamps of a file.
  package var usesFileTimes: Bool { traits.usesDisk || traits.scope == .query }

  /// Whether the call can write to standard output or standard error without stopping.
  package var isOutput: Bool { traits.scope == .output }
}
