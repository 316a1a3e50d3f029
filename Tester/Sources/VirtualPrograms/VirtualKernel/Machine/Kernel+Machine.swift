import EddyWire

// MARK: - Random numbers

extension Kernel {
  /// The most random bytes that one call returns. A program that needs more bytes calls again.
  private static let maximumRandomCount: UInt64 = 1 << 20

  func fillRandomly(_ address: UInt64, count: UInt64, _ process: VirtualProcess) -> Decision {
    let count = Int(min(count, Self.maximumRandomCount))
    let words = process.random.take(count)
    let isStored = words.withUnsafeBytes {
      host.write(process, at: address, UnsafeRawBufferPointer(rebasing: $0[..<count]))
    }
    return isStored || count == 0 ? .emulate(count) : .fail(.EFAULT)
  }
}

// MARK: - File systems

extension Kernel {
  /// fsync(2) and its variants. Without a simulated disk they do nothing, because written data survives a kill anyway.
  func sync(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    if hasDisk { return .passThrough }
    if call.number == .sync { return .emulate(0) }
    // For anything but a file, Linux returns an error at once.
    return host.inspect(call.fd, forWriting: false, by: thread)?.kind == .file ? .emulate(0) : .passThrough
  }

  /// Replaces the sizes in the result of statfs(2), which change all the time: half of 100 GiB is free.
  func replaceFreeSpace(_ call: Syscall, _ process: VirtualProcess) {
    guard var statistics = host.load(FileSystemStatistics.self, at: call.resultBuffer, of: process),
      statistics.blockSize > 0
    else { return }
    // .NET and the JVM look for CGROUP2_SUPER_MAGIC. `sysfs.c` marks its tmpfs with that number of inodes.
    if statistics.files == 0x6367_7270 { statistics.type = 0x6367_7270 }
    statistics.blocks = (100 << 30) / statistics.blockSize
    statistics.freeBlocks = statistics.blocks / 2
    statistics.availableBlocks = statistics.freeBlocks
    statistics.files = 1 << 24
    statistics.freeFiles = statistics.files / 2
    host.store(statistics, at: call.resultBuffer, of: process)
  }
}

// MARK: - CPU and memory

extension Kernel {
  func describeMachine(_ call: Syscall, _ thread: VirtualThread) -> Decision {
    let process = thread.process
    switch MachineArguments(call) {
    case .getrandom(let buffer, let length): return fillRandomly(buffer, count: length, process)
    case .sysinfo(let address):
      let information = SystemInformation(
        uptime: monotonicTime(of: process) / 1_000_000_000, totalRAM: UInt64(totalMemory),
        freeRAM: UInt64(totalMemory / 2),
        processCount: 100)
      return host.returning(information, at: address, of: process)
    case .getAffinity where call.int(0) < 0, .setAffinity where call.int(0) < 0: return .fail(.ESRCH)
    case .getAffinity(let size, let mask):
      if delaysThreads, size == GoRuntime.affinitySize {
        process.cpuCount = GoRuntime.cpusWithDelays
      } else if readsMessages, size == GoRuntime.affinitySize {
        // A server that a node starts has no pipe or socket as its input.
        let input: OpenFile.Channel = host.inspect(0, forWriting: false, by: thread)?.channel ?? .other
        if input != .other { process.cpuCount = 2 }
      }
      if !process.isParallelGo { meet(.cpuCount) }
      let cpus: UInt64 = (1 << process.cpuCount) - 1
      guard size >= MemoryLayout<UInt64>.size else { return .fail(.EINVAL) }
      return host.store(cpus, at: mask, of: process)
        ? .emulate(MemoryLayout<UInt64>.size) : .fail(.EFAULT)
    case .setAffinity(let size, let mask):
      // A program may be configured for a larger machine, so any CPU of a plausible one will do.
      guard let cpus = host.bytes(Int(min(size, 8)), at: mask, of: process) else { return .fail(.EFAULT) }
      return cpus.contains { $0 != 0 } ? .emulate(0) : .fail(.EINVAL)
    case .getcpu(let cpu, let node):
      for address in [cpu, node] where address != 0 { host.store(UInt32(0), at: address, of: process) }
      return .emulate(0)
    case .times(let address):
      let ticks: Int =
        queryCPUTime(of: process, step: SimulatedMachine.clockTick) / SimulatedMachine.clockTick
      let tms = (ticks, 0, process.hasWaitedForChild ? ticks : 0, 0)
      guard address == 0 || host.store(tms, at: address, of: process) else { return .fail(.EFAULT) }
      // MySQL calls it until the tick changes.
      return spin(call, thread, returning: monotonicTime(of: process) / SimulatedMachine.clockTick)
    case .getrusage(let address):
      return host.returning(ResourceUsage(cpuTime: queryCPUTime(of: process)), at: address, of: process)
    case nil: return .passThrough
    }
  }
}
