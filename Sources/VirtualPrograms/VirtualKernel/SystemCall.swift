// The cases have the names of the calls.
// swift-format-ignore-file: AlwaysUseLowerCamelCase

/// The system calls that a program in virtual time does not make unseen: those of time, waiting, randomness and
/// threads, by their numbers on x86-64 Linux (`arch/x86/entry/syscalls/syscall_64.tbl`).
///
/// All others run at full speed, because they neither wait nor show the machine's state to the program.
package enum SystemCall: Int32, CaseIterable, Sendable {
  // Reading. The data may not be there yet.
  case read = 0
  case readv = 19
  case accept = 43
  case recvfrom = 45
  case recvmsg = 47
  case accept4 = 288
  case recvmmsg = 299
  case sendfile = 40
  case splice = 275
  case tee = 276

  // Output. Into the standard streams it stops only where schedules are drawn.
  case write = 1
  case writev = 20

  // Sockets.
  case socket = 41
  case connect = 42
  case sendto = 44
  case sendmsg = 46
  case shutdown = 48
  case bind = 49
  case listen = 50
  case getsockname = 51
  case getpeername = 52
  case setsockopt = 54
  case getsockopt = 55
  case sendmmsg = 307
  /// It stops only for questions about the addresses of interfaces.
  case ioctl = 16

  // Waiting for locks, semaphores and message queues.
  /// These two stop only if they wait for a lock.
  case flock = 73
  case fcntl = 72
  case semop = 65
  case semtimedop = 220
  case msgsnd = 69
  case msgrcv = 70
  case mq_timedsend = 242
  case mq_timedreceive = 243

  // Waiting for descriptors.
  case poll = 7
  case select = 23
  case epoll_wait = 232
  case pselect6 = 270
  case ppoll = 271
  case epoll_pwait = 281
  case epoll_pwait2 = 441

  // Clocks and sleeping.
  case nanosleep = 35
  case gettimeofday = 96
  case time = 201
  case clock_settime = 227
  case clock_gettime = 228
  case clock_getres = 229
  case clock_nanosleep = 230
  case settimeofday = 164
  case adjtimex = 159
  case clock_adjtime = 305

  // Timers.
  case getitimer = 36
  case alarm = 37
  case setitimer = 38
  case timer_create = 222
  case timer_settime = 223
  case timer_gettime = 224
  case timer_getoverrun = 225
  case timer_delete = 226
  case timerfd_create = 283
  case timerfd_settime = 286
  case timerfd_gettime = 287

  // Threads and processes.
  case sched_yield = 24
  case clone = 56
  case exit = 60
  case wait4 = 61
  case futex = 202
  case set_tid_address = 218
  case exit_group = 231
  case waitid = 247
  case clone3 = 435

  // Signals.
  case rt_sigaction = 13
  case pause = 34
  case kill = 62
  case rt_sigtimedwait = 128
  case rt_sigqueueinfo = 129
  case rt_sigsuspend = 130
  case tkill = 200
  case tgkill = 234
  case rt_tgsigqueueinfo = 297
  case pidfd_send_signal = 424
  case signalfd = 282
  case signalfd4 = 289

  // Listing directories.
  case getdents = 78
  case getdents64 = 217

  // Waiting for the disk.
  case fsync = 74
  case fdatasync = 75
  case sync = 162
  case syncfs = 306

  // Changes of files. They stop only where a node has a simulated disk.
  /// These three stop only if they make or empty a file, or map one for writing.
  case open = 2
  case openat = 257
  case mmap = 9
  case openat2 = 437
  case creat = 85
  case pwrite64 = 18
  case pwritev = 296
  case pwritev2 = 328
  case copy_file_range = 326
  case truncate = 76
  case ftruncate = 77
  case fallocate = 285
  case msync = 26
  case mkdir = 83
  case mkdirat = 258
  case mknod = 133
  case mknodat = 259
  case link = 86
  case linkat = 265
  case symlink = 88
  case symlinkat = 266
  case rename = 82
  case renameat = 264
  case renameat2 = 316
  case unlink = 87
  case unlinkat = 263
  case rmdir = 84

  // Properties of the machine.
  case getrusage = 98
  case sysinfo = 99
  case statfs = 137
  case fstatfs = 138
  case times = 100
  case sched_setaffinity = 203
  case sched_getaffinity = 204
  case getcpu = 309
  case getrandom = 318

  // Refused calls: programs do without them.
  case ptrace = 101
  case rseq = 334
  case io_setup = 206
  case io_uring_setup = 425
  case futex_waitv = 449
  case futex_wake = 454
  case futex_wait = 455
  case futex_requeue = 456
}

/// A system call that is about to be made.
package struct Call: Equatable, Sendable {
  package var number: SystemCall
  package var arguments: [6 of UInt64]

  package init(_ number: SystemCall, _ arguments: [6 of UInt64]) {
    self.number = number
    self.arguments = arguments
  }

  package static func == (a: Call, b: Call) -> Bool {
    a.number == b.number && a.arguments.indices.allSatisfy { a.arguments[$0] == b.arguments[$0] }
  }

  /// An argument as a C `int`.
  func int(_ index: Int) -> Int32 { Int32(truncatingIfNeeded: arguments[index]) }
}

extension SystemCall {
  /// Whether its result depends on data in a socket. Data from the same host is moved before such a call.
  var looksAtSockets: Bool {
    switch self {
    case .read, .readv, .accept, .accept4, .recvfrom, .recvmsg, .recvmmsg, .poll, .ppoll, .select, .pselect6,
      .epoll_wait,
      .epoll_pwait, .epoll_pwait2, .connect, .getsockopt:
      true
    default: false
    }
  }

  /// Whether it waits until a descriptor is ready, and takes what another thread may take too.
  var waitsForDescriptor: Bool {
    switch self {
    case .read, .readv, .accept, .accept4, .recvfrom, .recvmsg, .recvmmsg, .sendfile, .splice, .tee, .write,
      .writev,
      .sendto, .sendmsg, .epoll_wait, .epoll_pwait, .epoll_pwait2:
      true
    default: false
    }
  }

  /// Calls that write into a descriptor. They may wait if it is a socket or a pipe.
  package static let output: [SystemCall] = [.write, .writev]

  /// Whether it stops only for a simulated disk.
  var isForDisk: Bool {
    switch self {
    case .open, .openat, .mmap, .openat2, .creat, .pwrite64, .pwritev, .pwritev2, .copy_file_range, .truncate,
      .ftruncate, .fallocate, .msync, .mkdir, .mkdirat, .mknod, .mknodat, .link, .linkat, .symlink,
      .symlinkat, .rename,
      .renameat, .renameat2, .unlink, .unlinkat, .rmdir:
      true
    default: false
    }
  }

  /// Whether it may change a file, or wait for a disk.
  package var mayConcernDisk: Bool {
    switch self {
    case .write, .writev, .sendfile, .splice, .fsync, .fdatasync, .sync, .syncfs: true
    default: isForDisk
    }
  }

  /// The calls that always stop. Output into the standard streams needs no decision. Where the order of threads is drawn it
  /// stops nevertheless: programs give up locks around it, so that is where a race between threads shows. With a disk it stops
  /// as the streams may be files.
  package static func stopping(_ order: RunQueue.Order, hasDisk: Bool = false) -> [SystemCall] {
    allCases.filter { call in
      guard ![.ioctl, .flock, .fcntl, .open, .openat, .mmap].contains(call) else { return false }
      return hasDisk || !call.isForDisk && (order != .fair || !output.contains(call))
    }
  }
}

/// The error numbers that the model returns, as on Linux.
enum ErrorNumber: Int, Error {
  case notPermitted = 1
  case noEntry = 2
  case interrupted = 4
  case tryAgain = 11
  case accessDenied = 13
  case badAddress = 14
  case noDevice = 19
  case invalid = 22
  case brokenPipe = 32
  case notImplemented = 38
  case noDestination = 89
  case messageTooLong = 90
  case noSuchOption = 92
  case protocolNotSupported = 93
  case notSupported = 95
  case familyNotSupported = 97
  case addressInUse = 98
  case addressNotAvailable = 99
  case networkUnreachable = 101
  case aborted = 103
  case reset = 104
  case noBuffer = 105
  case isConnected = 106
  case notConnected = 107
  case timedOut = 110
  case refused = 111
  case alreadyInProgress = 114
  case inProgress = 115
}
