/// The arguments of futex(2).
struct FutexArguments {
  let uaddr: UInt64
  /// Without the flags.
  let operation: Int32
  let isPrivate: Bool
  let usesRealtimeClock: Bool
  let val: Int32
  /// The fourth argument is the address of a timeout when waiting, and a second count when waking.
  let timeout: UInt64
  let val2: Int32
  let uaddr2: UInt64
  let val3: UInt32

  init(_ call: Syscall) {
    uaddr = call.arguments[0]
    operation = call.int(1) & ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME)
    isPrivate = call.int(1) & FUTEX_PRIVATE_FLAG != 0
    usesRealtimeClock = call.int(1) & FUTEX_CLOCK_REALTIME != 0
    val = call.int(2)
    timeout = call.arguments[3]
    val2 = call.int(3)
    uaddr2 = call.arguments[4]
    val3 = UInt32(truncatingIfNeeded: call.arguments[5])
  }
}

/// `val3` of `FUTEX_WAKE_OP`: an operation and a comparison, each with a 12-bit operand.
struct FutexWakeOperation {
  private let op: UInt32
  private let cmp: UInt32
  private let oparg: Int32
  private let cmparg: Int32

  /// Nil if Linux has no such operation or comparison.
  init?(_ encoded: UInt32) {
    op = encoded >> 28 & ~FUTEX_OP_OPARG_SHIFT
    cmp = encoded >> 24 & 0xF
    guard op <= FUTEX_OP_XOR, cmp <= FUTEX_OP_CMP_GE else { return nil }
    func signed(_ bits: UInt32) -> Int32 { Int32(bitPattern: bits << 20) >> 20 }
    let operand = signed(encoded >> 12 & 0xFFF)
    oparg = encoded >> 28 & FUTEX_OP_OPARG_SHIFT != 0 ? 1 << (operand & 31) : operand
    cmparg = signed(encoded & 0xFFF)
  }

  func apply(to old: Int32) -> Int32 {
    switch op {
    case FUTEX_OP_SET: oparg
    case FUTEX_OP_ADD: old &+ oparg
    case FUTEX_OP_OR: old | oparg
    case FUTEX_OP_ANDN: old & ~oparg
    default: old ^ oparg
    }
  }

  func compares(_ old: Int32) -> Bool {
    switch cmp {
    case FUTEX_OP_CMP_EQ: old == cmparg
    case FUTEX_OP_CMP_NE: old != cmparg
    case FUTEX_OP_CMP_LT: old < cmparg
    case FUTEX_OP_CMP_LE: old <= cmparg
    case FUTEX_OP_CMP_GT: old > cmparg
    default: old >= cmparg
    }
  }
}

/// The timeout of semtimedop(2), mq_timedsend(2) or mq_timedreceive(2).
struct IPCTimeout {
  let address: UInt64
  /// A message queue waits until a time of `CLOCK_REALTIME`. A semaphore waits for a duration.
  let isAbsolute: Bool
  /// The same call without the timeout.
  private(set) var untimedCall: Syscall

  /// Nil if the call has no timeout.
  init?(_ call: Syscall) {
    isAbsolute = call.number == .mq_timedsend || call.number == .mq_timedreceive
    let index = isAbsolute ? 4 : 3
    guard isAbsolute || call.number == .semtimedop, call.arguments[index] != 0 else { return nil }
    address = call.arguments[index]
    untimedCall = call
    untimedCall.arguments[index] = 0
  }
}
