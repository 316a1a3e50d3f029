/// The arguments of the calls that describe the machine.
enum MachineArguments {
  case getrandom(buffer: UInt64, length: UInt64)
  case sysinfo(UInt64)
  case getAffinity(size: UInt64, mask: UInt64)
  case setAffinity(size: UInt64, mask: UInt64)
  case getcpu(cpu: UInt64, node: UInt64)
  case times(UInt64)
  case getrusage(UInt64)

  /// Nil for other calls.
  init?(_ call: Syscall) {
    let all = call.arguments
    switch call.number {
    case .getrandom: self = .getrandom(buffer: all[0], length: all[1])
    case .sysinfo: self = .sysinfo(all[0])
    case .sched_getaffinity: self = .getAffinity(size: all[1], mask: all[2])
    case .sched_setaffinity: self = .setAffinity(size: all[1], mask: all[2])
    case .getcpu: self = .getcpu(cpu: all[0], node: all[1])
    case .times: self = .times(all[0])
    case .getrusage: self = .getrusage(all[1])
    default: return nil
    }
  }
}

extension Syscall {
  /// The address of the result of statfs(2) or fstatfs(2).
  var resultBuffer: UInt64 { arguments[1] }

  static let utsnameFieldLength: UInt64 = 65

  /// The addresses of two fields in the result of uname(2).
  var utsname: (release: UInt64, version: UInt64) {
    (arguments[0] &+ 2 * Self.utsnameFieldLength, arguments[0] &+ 3 * Self.utsnameFieldLength)
  }
}

/// `struct sysinfo`.
struct SystemInformation: BitwiseCopyable {
  var uptime: Int
  var loads: (UInt64, UInt64, UInt64) = (0, 0, 0)
  var totalRAM: UInt64
  var freeRAM: UInt64
  var sharedRAM: UInt64 = 0
  var bufferRAM: UInt64 = 0
  var totalSwap: UInt64 = 0
  var freeSwap: UInt64 = 0
  var processCount: UInt16
  var padding: (UInt16, UInt16, UInt16) = (0, 0, 0)
  var totalHigh: UInt64 = 0
  var freeHigh: UInt64 = 0
  var memoryUnit: UInt32 = 1
  var lastPadding: UInt32 = 0
}

/// The beginning of `struct statfs`.
struct FileSystemStatistics: BitwiseCopyable {
  var type: UInt64
  var blockSize: UInt64
  var blocks: UInt64
  var freeBlocks: UInt64
  var availableBlocks: UInt64
  var files: UInt64
  var freeFiles: UInt64
}
