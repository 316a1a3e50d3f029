// swift-format-ignore-file: AlwaysUseLowerCamelCase

// Constants of x86-64 Linux for processes, signals, futexes and clocks. `ConstantsTests` compares them with the C headers.

// clone(2)
let CLONE_VM: UInt64 = 0x100
let CLONE_THREAD: UInt64 = 0x1_0000
let CLONE_CHILD_CLEARTID: UInt64 = 0x20_0000

// wait4(2) and waitid(2)
let P_PID: Int32 = 1
let P_PIDFD: Int32 = 3
let WNOHANG: Int32 = 0x1
let WUNTRACED: Int32 = 0x2
let WEXITED: Int32 = 0x4
let WCONTINUED: Int32 = 0x8
let WNOWAIT: Int32 = 0x100_0000

// signal(7)
let SIGKILL: Int32 = 9
let SIGTRAP: Int32 = 5
let SIGSEGV: Int32 = 11
let SIGPIPE: Int32 = 13
let SIGTERM: Int32 = 15
let SIGALRM: Int32 = 14
let SIGCHLD: Int32 = 17
let SIGCONT: Int32 = 18
let SIGSTOP: Int32 = 19
let SIGTSTP: Int32 = 20
let SIGTTIN: Int32 = 21
let SIGTTOU: Int32 = 22
let SIGURG: Int32 = 23
let SIGVTALRM: Int32 = 26
let SIGPROF: Int32 = 27
let SIGWINCH: Int32 = 28
let SIGIO: Int32 = 29

// sigaction(2)
let SA_RESTART: UInt64 = 0x1000_0000

// futex(2): operations
let FUTEX_WAIT: Int32 = 0
let FUTEX_WAKE: Int32 = 1
let FUTEX_REQUEUE: Int32 = 3
let FUTEX_CMP_REQUEUE: Int32 = 4
let FUTEX_WAKE_OP: Int32 = 5
let FUTEX_WAIT_BITSET: Int32 = 9
let FUTEX_WAKE_BITSET: Int32 = 10
let FUTEX_PRIVATE_FLAG: Int32 = 128
let FUTEX_CLOCK_REALTIME: Int32 = 256

// futex(2): bit masks, and the fields of FUTEX_WAKE_OP
let FUTEX_BITSET_MATCH_ANY: UInt32 = 0xFFFF_FFFF
let FUTEX_WAITERS: UInt32 = 0x8000_0000
let FUTEX_OWNER_DIED: UInt32 = 0x4000_0000
let FUTEX_OP_SET: UInt32 = 0
let FUTEX_OP_ADD: UInt32 = 1
let FUTEX_OP_OR: UInt32 = 2
let FUTEX_OP_ANDN: UInt32 = 3
let FUTEX_OP_XOR: UInt32 = 4
let FUTEX_OP_OPARG_SHIFT: UInt32 = 8
let FUTEX_OP_CMP_EQ: UInt32 = 0
let FUTEX_OP_CMP_NE: UInt32 = 1
let FUTEX_OP_CMP_LT: UInt32 = 2
let FUTEX_OP_CMP_LE: UInt32 = 3
let FUTEX_OP_CMP_GT: UInt32 = 4
let FUTEX_OP_CMP_GE: UInt32 = 5

// clock_gettime(2)
let CLOCK_REALTIME: Int32 = 0
let CLOCK_MONOTONIC: Int32 = 1
let CLOCK_PROCESS_CPUTIME_ID: Int32 = 2
let CLOCK_THREAD_CPUTIME_ID: Int32 = 3
let CLOCK_MONOTONIC_RAW: Int32 = 4
let CLOCK_REALTIME_COARSE: Int32 = 5
let CLOCK_MONOTONIC_COARSE: Int32 = 6
let CLOCK_BOOTTIME: Int32 = 7
let CLOCK_REALTIME_ALARM: Int32 = 8
let CLOCK_BOOTTIME_ALARM: Int32 = 9
let CLOCK_TAI: Int32 = 11

// setitimer(2), timer_create(2) and timerfd_create(2)
let ITIMER_REAL: Int32 = 0
let ITIMER_PROF: Int32 = 2
let TIMER_ABSTIME: Int32 = 0x1
let SIGEV_SIGNAL: Int32 = 0
let SIGEV_NONE: Int32 = 1
let SIGEV_THREAD_ID: Int32 = 4
