import EddyTiming
import EddyWire

// Reads of files in /proc. A file is simulated, or is known to be reproducible, or its use is reported.

extension Kernel {
  /// The longest real file that is read in order to be rewritten.
  private static let longestProcFile = 16 << 20

  /// read(2), readv(2) or pread(2) of a file in `/proc`.
  func readProcFile(_ path: String, _ call: Syscall, _ thread: VirtualThread) -> Decision {
    let process: VirtualProcess = thread.process
    let position = call.readOffset ?? host.seek(call.fd, by: 0, thread)
    // As on Linux, only a read from the start makes the content anew.
    let begun: [UInt8]? = process.procFiles[call.fd].flatMap {
      position > 0 && $0.path == path ? $0.bytes : nil
    }
    guard let text = begun ?? procFile(path, at: call.fd, process) else { return .accessFile }
    guard position >= 0 else { return .fail(.EINVAL) }
    let buffers = host.buffers(of: call, process)
    let part = text.dropFirst(position).prefix(buffers.byteCount)
    process.procFiles[call.fd] = position < text.count ? (path, text) : nil
    guard host.scatter(part, into: buffers, of: thread.process) else { return .fail(.EFAULT) }
    if call.readOffset == nil { _ = host.seek(call.fd, by: part.count, thread) }
    return .emulate(part.count)
  }

  /// The simulated content of a file. Nil if the program reads the real file.
  private func procFile(_ path: String, at fd: Int32, _ process: VirtualProcess) -> [UInt8]? {
    var names = path.split(separator: "/")[...]
    guard let id = names.first.flatMap({ Int32($0) }) else {
      return machineFile(path, at: fd, process).map { Array($0.utf8) }
    }
    // The files of a thread are in /proc/PID/task/TID.
    names = names.dropFirst(names.dropFirst().first == "task" ? 3 : 1)
    let name = names.joined(separator: "/")
    if let list = SocketList(path: name) { return net.list(list, process) }
    if name == "mountinfo" || name == "mounts" {
      let table = MountEntry.table(with: serviceMounts)
      let text: String = name == "mounts" ? table.map(\.fstabLine).joined() : MountEntry.mountInfo(table)
      return Array(text.utf8)
    }
    var state: ProcessFiles.State = id == process.innerID ? .running : .sleeping
    if stoppedProcesses.contains(where: { $0.innerID == id }) { state = .stopped }
    let content = ProcessFiles.content(of: name[...], state: state, startTime: startTicks(of: id)) {
      realProcFile(fd, process)
    }
    if content == nil, !ProcessFiles.reproducibleFiles.contains(names.first ?? "") {
      didFindNondeterminism("\(nodeName) read /proc/PID/\(name), which comes from the host")
    }
    return content.map { Array($0.utf8) }
  }

  /// When a process or a zombie started, in clock ticks. The namespace's init process has run since the boot.
  private func startTicks(of id: Int32) -> Int {
    let all: [VirtualProcess] = liveProcesses().flatMap { [$0] + $0.children }
    guard let process = all.first(where: { $0.innerID == id }) else { return 0 }
    return process.startTime / SimulatedMachine.clockTick
  }

  private func machineFile(_ path: String, at fd: Int32, _ process: VirtualProcess) -> String? {
    if path == "cpuinfo" {
      meet(.cpuCount)
      if cpuInfo == nil { cpuInfo = CPUInfo.text(real: realProcFile(fd, process)) }
      return cpuInfo
    }
    if path == "sys/kernel/random/uuid" { return SimulatedMachine.uuid(&process.random.generator) }
    let machine = SimulatedMachine(
      uptime: clock.monotonic.local(now).nanoseconds, bootTime: clock.wall,
      bootID: bootID &+ UInt64(net.bootCount), memory: UInt64(totalMemory), hasCgroup: serviceMounts != nil)
    if let content = machine.procFile(path) { return content }
    // These files belong to the node's namespaces.
    let ownPrefixes = [
      "sys/net/", "sys/kernel/hostname", "sys/kernel/domainname", "sys/kernel/shm", "sys/kernel/sem",
      "sys/kernel/msg", "sysvipc/",
    ]
    if ownPrefixes.contains(where: path.hasPrefix) { return nil }
    if path.hasPrefix("sys/") {
      warn(
        "\(nodeName) read the host's setting /proc/\(path), so the seed may give a different run on another machine",
        about: "proc \(path)")
    } else {
      didFindNondeterminism("\(nodeName) read /proc/\(path), which comes from the host")
    }
    return nil
  }

  private func realProcFile(_ fd: Int32, _ process: VirtualProcess) -> String {
    var bytes: [UInt8] = []
    while bytes.count < Self.longestProcFile,
      let part = host.contents(of: fd, of: process, at: bytes.count, count: 1 << 14),
      !part.isEmpty
    {
      bytes += part
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Replaces the kernel's release and version in the result of uname(2).
  func replaceKernelVersion(_ call: Syscall, _ process: VirtualProcess) {
    for (address, text) in [
      (call.utsname.release, SimulatedMachine.release), (call.utsname.version, SimulatedMachine.version),
    ] {
      let field =
        Array(text.utf8) + [UInt8](repeating: 0, count: Int(Syscall.utsnameFieldLength) - text.utf8.count)
      host.store(bytes: field[...], at: address, of: process)
    }
  }
}

extension SocketList {
  fileprivate init?(path: String) {
    switch path {
    case "net/tcp", "net/tcp6", "net/udp", "net/udp6":
      self = .internet(isStream: path.hasPrefix("net/tcp"), isV6: path.hasSuffix("6"))
    case "net/unix": self = .unix
    default: return nil
    }
  }
}
