package import EddyTiming

/// The model of Linux that the programs of one node see: clocks, timers, futexes, blocking I/O, signals and processes.
///
/// **Design.** The model makes no system call itself. It reaches a process only through ``HostKernel``, so its decisions
/// follow from the calls, the virtual clock and the seed, and tests need no programs. Linux still does all the work that
/// cannot block and does not depend on time. The model decides a call in one of three ways:
///
/// 1. The result is known, such as a clock reading. The call is emulated.
/// 2. The call cannot block now, such as a read of data that has arrived. The call is passed through to Linux.
/// 3. Otherwise the thread blocks, until another thread wakes it, its deadline passes or its descriptors may be ready.
///
/// TCP and UDP are in ``NetStack``.
///
/// **Invariants.**
///
/// - Only one thread of the node runs at a time, so memory does not change while a call is decided.
/// - No thread ever blocks in Linux, where time is real.
/// - A blocked thread with a deadline has a timer in `events`, or is in the run queue. ``overdueThread(of:)`` checks this.
/// - A thread is in a futex queue only while it is blocked on that futex.
package final class Kernel {
  enum Event {
    /// The deadline of a blocked call.
    case timeout(VirtualThread)
    case alarm(VirtualProcess)
    case posixTimer(VirtualProcess, Int32)
    case timerfd(VirtualProcess, Int32)
    /// A power loss cancels the timers of earlier boots.
    case tcp(TCPTimer, bootCount: Int)
  }

  unowned let host: any HostKernel
  package let net: NetStack
  /// Called when a blocked thread becomes runnable.
  package var enqueue: (VirtualThread) -> Void = { _ in }
  /// Called when a process may have sent a signal to another thread of the node.
  package var didSignal: () -> Void = {}
  /// Called when a program uses a feature that is not supported.
  package var didWarn: (_ text: String, _ subject: String) -> Void = { _, _ in }
  /// Called with a clause on a call that fails only because of the simulation.
  package var didRefuse: (ErrorNumber, _ clause: String) -> Void = { _, _ in }
  /// Called when the run depends on more than its seed.
  package var didFindNondeterminism: (String) -> Void = { _ in }
  /// Called when a program first meets a limit.
  package var didMeetLimit: (SimulationLimit) -> Void = { _ in }
  private var metLimits: Set<SimulationLimit> = []
  /// Called when a program runs `eddy-ctl`. Nil if the node is not a service.
  package var didRequestControl: ((_ id: Int, _ arguments: [String]) -> Void)?
  /// Called when `eddy-ctl` dies before its reply.
  package var didAbandonControl: (_ id: Int) -> Void = { _ in }
  /// Whether the node has a simulated disk, which handles fsync.
  package var hasDisk = false
  /// Whether the node gets Maelstrom's messages on standard input.
  package var readsMessages = false
  package var delaysThreads: Bool = false
  /// Whether data has moved between sockets or pipes since the driver last reset this flag.
  package var hasMovedData = false

  package internal(set) var now = Instant.zero
  package var clock = NodeClock()
  /// The process whose clock may be ahead of all others, and the latest reading of those.
  var lastRunner: VirtualProcess?
  var latestReading: Int = 0
  var events = TimerQueue<Event>()
  var futexes = FutexTable()
  /// The threads whose calls are retried after another thread has run, oldest first. Some may no longer be blocked.
  var retryWaiters: [VirtualThread] = []
  var addressSpaceCount = 0
  var controlCount = 0
  /// The processes that a signal has stopped, in that order.
  package internal(set) var stoppedProcesses: [VirtualProcess] = []
  /// Determines `/proc/sys/kernel/random/boot_id`.
  package var bootID: UInt64 = 0
  /// What messages call the node.
  package var nodeName = "a program"
  /// The machine's memory, in bytes.
  package var totalMemory: Int = 8 << 30
  /// The mounts in the Compose file; nil if the node is no service.
  package var serviceMounts: [MountEntry]?
  /// The content of `/proc/cpuinfo`, once a program has read it.
  var cpuInfo: String?
  package var liveProcesses: () -> [VirtualProcess] = { [] }
  /// The kernels of the nodes that share files with this node, and so may share futexes.
  package var peers: () -> [Kernel] = { [] }

  /// - Parameters:
  ///   - node: The node's number in the cluster.
  ///   - hosts: The hosts of the cluster.
  package init(
    host: any HostKernel, sockets: any HostSockets, node: Int = 0, hosts: Hosts = Hosts(names: ["n0"])
  ) {
    self.host = host
    net = NetStack(host: host, sockets: sockets, node: node, hosts: hosts)
    net.kernel = self
  }

  /// The time of the next event.
  package var nextDeadline: Instant? { events.nextDeadline }

  /// Handles all events that are due by `now`.
  ///
  /// - Returns: Whether descriptors may have become ready. If so, call ``recheck(_:besides:)`` for all processes.
  @discardableResult
  package func advance(to now: Instant) -> Bool {
    self.now = max(self.now, now)
    var hasChangedDescriptors = false
    while let due = events.popDue(at: now) {
      switch due.element {
      case .timeout(let thread): timeOut(thread)
      case .alarm(let process): expireAlarm(of: process)
      case .posixTimer(let process, let id): expirePosixTimer(id, of: process)
      case .timerfd(let process, let fd):
        expireTimerfd(fd, of: process)
        hasChangedDescriptors = true
      case .tcp(let timer, let bootCount):
        guard bootCount == net.bootCount else { continue }
        net.expire(timer)
        hasChangedDescriptors = true
      }
    }
    return hasChangedDescriptors
  }

  /// Decides a call that a running thread is about to make, or decides the call of a resumed thread again.
  package func decide(_ call: Syscall, by thread: VirtualThread) -> Decision {
    let traits = call.number.traits
    if thread.blocked == nil { thread.recentCalls.add(call.number) }
    if traits.readsSockets { net.flush() }
    if call.number == .exit_group { noteLastReading() }
    thread.currentCall = call.number
    thread.counterReadCount = 0
    thread.spinWait.reset()
    resetCountdowns(of: thread.process)
    let spinCount = thread.spinCount
    let decision = dispatch(call, thread)
    let hasSpun = thread.spinCount != spinCount
    thread.hasSeenReadiness = traits.consumesReadiness && !hasSpun && spinCount < Self.spinLimit
    if !hasSpun, decision != .block || thread.blocked?.cause != .descriptors { thread.spinCount = 0 }
    switch decision {
    case .block, .tryNonBlocking: break
    default: endCall(of: thread)
    }
    return decision
  }

  /// Decides a call that cannot block and is no point at which threads switch. The call leaves no trace in the thread.
  package func decideFreeCall(_ call: Syscall, by thread: VirtualThread) -> Decision {
    defer { host.releaseFiles(of: thread) }
    thread.currentCall = call.number
    return dispatch(call, thread)
  }

  func dispatch(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    switch call.number {
    case .read, .readv, .pread64, .preadv, .preadv2: read(call, thread)
    case .write, .writev: writeLocally(call, thread) ?? net.write(call, thread)
    case .sendto, .sendmsg, .sendmmsg:
      net.rejectHostSocket(call, thread) ?? writeLocally(call, thread) ?? net.write(call, thread)
    case .accept, .accept4, .recvfrom, .recvmsg, .recvmmsg:
      receiveLocally(call, thread) ?? receive(call, thread)
    case .splice, .tee, .sendfile: splice(call, thread)
    case .socket: net.socket(call)
    case .connect:
      net.control(call, thread) ?? net.rejectHostSocket(call, thread) ?? connectLocally(call, thread)
    case .bind: net.control(call, thread) ?? .observe
    case .ioctl: net.describeInterface(call, thread)
    case .listen, .shutdown, .getsockname, .getpeername, .setsockopt, .getsockopt:
      net.control(call, thread) ?? .passThrough
    case .flock, .fcntl, .semop, .semtimedop, .msgsnd, .msgrcv, .mq_timedsend, .mq_timedreceive:
      lockOrIPC(call, thread)
    case .poll, .ppoll: poll(call, thread)
    case .select, .pselect6: select(call, thread)
    case .epoll_wait, .epoll_pwait, .epoll_pwait2: epollWait(call, thread)
    case .nanosleep, .clock_nanosleep: sleep(call, thread)
    case .gettimeofday, .time, .clock_gettime, .clock_getres: readClock(call, thread)
    case .clock_settime, .settimeofday, .adjtimex, .clock_adjtime: .fail(.EPERM)
    case .alarm: alarm(call, thread.process)
    case .getitimer, .setitimer: intervalTimer(call, thread.process)
    case .timer_create: createPosixTimer(call, thread.process)
    case .timer_settime, .timer_gettime, .timer_getoverrun, .timer_delete: posixTimer(call, thread.process)
    case .timerfd_settime, .timerfd_gettime: timerfd(call, thread)
    case .timerfd_create, .signalfd, .signalfd4, .statfs, .fstatfs, .getdents, .getdents64, .uname: .observe
    case .futex: futex(call, thread)
    case .sched_yield: controlServices(call, thread) ?? self.yield(thread)
    case .clone, .clone3: clone(call, thread)
    case .set_tid_address: setTIDAddress(call, thread)
    case .exit, .exit_group: .exit
    case .wait4, .waitid: waitForChild(call, thread)
    case .rt_sigaction: sigaction(call, thread.process)
    case .pause, .rt_sigsuspend: sigsuspend(call, thread)
    case .rt_sigtimedwait: sigtimedwait(call, thread)
    case .kill, .tkill, .tgkill, .rt_sigqueueinfo, .rt_tgsigqueueinfo, .pidfd_send_signal: sendSignal(call)
    case .fsync, .fdatasync, .sync, .syncfs: sync(call, thread)
    case .open, .openat, .mmap, .openat2, .creat, .pwrite64, .pwritev, .pwritev2, .copy_file_range, .truncate,
      .ftruncate, .fallocate, .msync, .mkdir, .mkdirat, .mknod, .mknodat, .link, .linkat, .symlink,
      .symlinkat, .rename,
      .renameat, .renameat2, .unlink, .unlinkat, .rmdir, .stat, .fstat, .lstat, .newfstatat, .statx,
      .utimensat, .utimes, .utime, .chmod, .fchmod, .fchmodat, .dup2, .dup3:
      .accessFile
    case .chown, .fchown, .lchown, .fchownat, .fchmodat2, .futimesat, .setxattr, .lsetxattr, .fsetxattr,
      .removexattr, .lremovexattr, .fremovexattr:
      .passThrough
    case .getrusage, .sysinfo, .times, .sched_setaffinity, .sched_getaffinity, .getcpu, .getrandom:
      describeMachine(call, thread)
    case .ptrace, .rseq, .io_setup, .io_uring_setup, .futex_waitv, .futex_wake, .futex_wait, .futex_requeue:
      reject(call)
    }
  }

  /// Takes the result of a call for which the decision was ``Decision/observe`` or ``Decision/rewrite(_:)``.
  package func returned(_ call: Syscall, _ result: Int, by thread: VirtualThread) {
    guard result >= 0 else { return }
    switch call.number {
    case .timerfd_create: createdTimerfd(Int32(result), call, thread.process)
    case .signalfd, .signalfd4: thread.process.hasSignalfd = true
    case .wait4, .waitid:
      host.store(
        ResourceUsage(cpuTime: SimulatedMachine.clockTick), at: WaitArguments(call).rusage, of: thread.process
      )
    case .statfs, .fstatfs: replaceFreeSpace(call, thread.process)
    case .socket, .accept, .accept4: net.created(Int32(result), call, thread)
    case .uname: replaceKernelVersion(call, thread.process)
    case .bind: net.boundUnixSocket(call, thread)
    default: break
    }
  }

  private func reject(_ call: Syscall) -> Decision {
    switch call.number {
    case .io_uring_setup:
      .fail(refuse(.ENOSYS, "io_uring is not supported, so io_uring_setup failed", about: "io-uring"))
    case .io_setup:
      .fail(refuse(.ENOSYS, "Linux asynchronous I/O is not supported, so io_setup failed", about: "aio"))
    case .ptrace:
      .fail(refuse(.EPERM, "ptrace is not supported, because Eddy traces the program", about: "ptrace"))
    default: .fail(.ENOSYS)
    }
  }

  /// The wall clock of a process, in nanoseconds since 1970.
  package func wallTime(of process: VirtualProcess) -> Int { monotonicTime(of: process) + clock.wall }

  func meet(_ limit: SimulationLimit) { if metLimits.insert(limit).inserted { didMeetLimit(limit) } }

  /// Reports a difference from Linux that cannot hide a bug, because the program sees it, or because Linux allows it too.
  ///
  /// A sweep shows the warnings with the same subject as one.
  package func warn(_ text: String, about subject: String) { didWarn(text, subject) }

  /// Reports a call that would work on Linux, and returns its error.
  @discardableResult
  func refuse(_ error: ErrorNumber, _ text: String, about subject: String) -> ErrorNumber {
    warn(text, about: subject)
    didRefuse(error, text)
    return error
  }
}

extension Kernel: NetStackKernel {
  package var wallTime: Int { clock.monotonic.local(now).nanoseconds + clock.wall }

  func schedule(_ timer: TCPTimer, at time: Instant) -> TimerID {
    events.insert(.tcp(timer, bootCount: net.bootCount), at: time)
  }

  func cancel(_ timer: TimerID) { events.remove(timer) }

  func raiseSIGPIPE(in process: VirtualProcess) {
    host.send(TimerSignal(number: SIGPIPE), to: process)
    didSignal()
  }
}
