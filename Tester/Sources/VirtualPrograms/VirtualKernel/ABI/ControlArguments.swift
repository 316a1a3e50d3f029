/// The arguments that `eddy-ctl` passes to sched_yield(2), after a mark. See `control.S`.
struct ControlArguments {
  private static let mark: UInt64 = 0x6564_6479_2063_746C
  /// More than execve(2) accepts.
  private static let longestCommandLine: UInt64 = 8 << 20

  /// The address and the length of the program's name and arguments, each of which ends with a null byte.
  let commandLine: UInt64
  let length: Int
  /// The address and the size of the buffer for output.
  let buffer: UInt64
  let capacity: Int

  /// Nil for an ordinary sched_yield(2).
  init?(_ call: Syscall) {
    guard call.arguments[0] == Self.mark, call.arguments[2] <= Self.longestCommandLine else { return nil }
    commandLine = call.arguments[1]
    length = Int(call.arguments[2])
    buffer = call.arguments[3]
    capacity = Int(UInt16(clamping: call.arguments[4]))
  }
}
