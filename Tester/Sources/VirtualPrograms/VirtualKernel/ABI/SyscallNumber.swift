// The cases have the names of the calls.
// swift-format-ignore-file: AlwaysUseLowerCamelCase

/// The system calls that Eddy intercepts, by their numbers on x86-64 Linux (`arch/x86/entry/syscalls/syscall_64.tbl`).
///
/// ``SyscallTraits`` says when each call stops. All other calls run at full speed.
package enum SyscallNumber: Int32, CaseIterable, Sendable {
  // Reading.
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
  case pread64 = 17
  case preadv = 295
  case preadv2 = 327

  // Writing.
  case write = 1
  case writev = 20
  case dup2 = 33
  case dup3 = 292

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
  case ioctl = 16

  // Waiting for locks, semaphores and message queues.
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

  // Changing files.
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

  // File timestamps.
  case stat = 4
  case fstat = 5
  case lstat = 6
  case newfstatat = 262
  case statx = 332
  case utimensat = 280
  case utimes = 235
  case utime = 132
  case chmod = 90
  case fchmod = 91
  case fchmodat = 268

  // Other attributes of files. They stop only in a node that must not change the host's files.
  case chown = 92
  case fchown = 93
  case lchown = 94
  case fchownat = 260
  case futimesat = 261
  case fchmodat2 = 452
  case setxattr = 188
  case lsetxattr = 189
  case fsetxattr = 190
  case removexattr = 197
  case lremovexattr = 198
  case fremovexattr = 199

  // Properties of the machine.
  case uname = 63
  case getrusage = 98
  case sysinfo = 99
  case statfs = 137
  case fstatfs = 138
  case times = 100
  case sched_setaffinity = 203
  case sched_getaffinity = 204
  case getcpu = 309
  case getrandom = 318

  // Unsupported calls, for which programs have fallbacks.
  case ptrace = 101
  case rseq = 334
  case io_setup = 206
  case io_uring_setup = 425
  case futex_waitv = 449
  case futex_wake = 454
  case futex_wait = 455
  case futex_requeue = 456
}
