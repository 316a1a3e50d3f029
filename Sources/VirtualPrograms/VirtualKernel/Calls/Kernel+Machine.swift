import EddyWire

// MARK: - Random numbers

extension Kernel {
  /// The largest number of random bytes of one call; a program that wants more asks again.
  private static let mostRandomBytes: UInt64 = 1 << 20

  func fillRandomly(_ address: UInt64, count: UInt64, _ process: VirtualProcess) -> Decision {
    let count = Int(min(count, Self.mostRandomBytes))
    let words = process.random.take(count)
    let isStored = words.withUnsafeBytes {
      machine.write(process, at: address, UnsafeRawBufferPointer(rebasing: $0[..<count]))
    }
    return isStored || count == 0 ? .complete(count) : failure(.badAddress)
  }
}

// MARK: - The disk

extension Kernel {
  /// /proc/PID/mountinfo of a service, or of a node with a simulated disk. The numbers in the real one depend on what else runs
  /// on the machine, and runtimes read it to find their control groups.
  static let mounts = Array(
    """
    1 1 8:1 / / rw,relatime - ext4 /dev/sda1 rw
    2 1 0:2 / /proc rw,nosuid,nodev,noexec,relatime - proc proc rw
    3 1 0:3 / /dev/shm rw,nosuid,nodev - tmpfs tmpfs rw

    """.utf8)

  /// Without a simulated disk nothing is written now: what a killed program has written is there anyway.
  func synchronize(_ call: Call, _ thread: VirtualThread) -> Decision {
    if hasDisk { return .make }
    if call.number == .sync { return .complete(0) }
    // For anything but a file, the real kernel returns the error at once.
    return machine.inspect(call.int(0), by: thread)?.kind == .file ? .complete(0) : .make
  }
}

// MARK: - Properties of the machine

extension Kernel {
  /// struct sysinfo: the memory of an invented machine, whose real figures change all the time.
  private struct SystemInformation {
    var uptime: Int
    var load: (UInt64, UInt64, UInt64) = (0, 0, 0)
    var totalMemory: UInt64 = 8 << 30
    var freeMemory: UInt64 = 4 << 30
    var sharedMemory: UInt64 = 0
    var bufferMemory: UInt64 = 0
    var totalSwap: UInt64 = 0
    var freeSwap: UInt64 = 0
    var processes: UInt16 = 100
    var padding: UInt16 = 0
    var morePadding: UInt32 = 0
    var totalHighMemory: UInt64 = 0
    var freeHighMemory: UInt64 = 0
    var unit: UInt32 = 1
    var lastPadding: UInt32 = 0
  }

  func describeMachine(_ call: Call, _ thread: VirtualThread) -> Decision {
    let process = thread.process
    switch call.number {
    case .getrandom: return fillRandomly(call.arguments[0], count: call.arguments[1], process)
    case .sysinfo:
      let information = SystemInformation(uptime: localNow(process) / 1_000_000_000)
      return machine.store(information, at: call.arguments[0], of: process)
        ? .complete(0) : failure(.badAddress)
    case .sched_getaffinity:
      // One processor: only one thread runs at a time.
      guard call.arguments[1] >= 8 else { return failure(.invalid) }
      return machine.store(1, at: call.arguments[2], of: process) ? .complete(8) : failure(.badAddress)
    case .sched_setaffinity: return .complete(0)
    case .getcpu:
      for address in [call.arguments[0], call.arguments[1]] where address != 0 {
        machine.store(UInt32(0), at: address, of: process)
      }
      return .complete(0)
    case .times: return processTimes(call, process)
    default: return resourceUsage(call, process)
    }
  }

  /// The real kernel has described a file system, whose free space changes all the time: half of 100 GiB are free.
  func inventDisk(_ call: Call, _ process: VirtualProcess) {
    // struct statfs: the type, the size of a block, then the numbers of blocks and files, and how many of each are free.
    guard let words = machine.words(2, at: call.arguments[1], of: process), words[1] > 0 else { return }
    let (blocks, files) = (UInt64(100 << 30) / words[1], UInt64(1 << 24))
    machine.store(
      (blocks, blocks / 2, blocks / 2, files, files / 2), at: call.arguments[1] + 16, of: process)
  }

  /// The real kernel has told how much memory and processor time a process takes (/proc/PID/stat, statm), which differs
  /// from run to run: these numbers become zeros.
  func hideStatistics(_ call: Call, count: Int, _ thread: VirtualThread) {
    guard var text = bytes(count, at: call.arguments[1], thread) else { return }
    // The program's name is in parentheses, and may have spaces. In statm there is none, and all numbers are of memory.
    let start = text.lastIndex(of: UInt8(ascii: ")")).map { $0 + 1 }
    var field = start == nil ? 0 : 2
    for index in (start ?? 0)..<text.count {
      if text[index] == UInt8(ascii: " ") { field += 1 }
      let isHidden = start == nil || (10...17).contains(field) || (22...24).contains(field)
      if isHidden, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(text[index]) {
        text[index] = UInt8(ascii: "0")
      }
    }
    _ = text.withUnsafeBytes { machine.write(thread.process, at: call.arguments[1], $0) }
  }

  /// times(2), in hundredths of a second.
  private func processTimes(_ call: Call, _ process: VirtualProcess) -> Decision {
    process.times.processor += 1000
    let ticks = 10_000_000
    if call.arguments[0] != 0 {
      let times = (process.times.processor / ticks, 0, 0, 0)
      guard machine.store(times, at: call.arguments[0], of: process) else { return failure(.badAddress) }
    }
    return .complete(localNow(process) / ticks)
  }

  /// getrusage(2): the invented processor time, and zero for everything else. struct rusage has 18 words.
  private func resourceUsage(_ call: Call, _ process: VirtualProcess) -> Decision {
    process.times.processor += 1000
    var words = [Int](repeating: 0, count: 18)
    words[0] = process.times.processor / 1_000_000_000
    words[1] = process.times.processor % 1_000_000_000 / 1000
    let isStored = words.withUnsafeBytes { machine.write(process, at: call.arguments[1], $0) }
    return isStored ? .complete(0) : failure(.badAddress)
  }
}
