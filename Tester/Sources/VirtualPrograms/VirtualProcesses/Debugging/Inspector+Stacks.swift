import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyText
import EddyVirtualDisk
import EddyVirtualKernel

extension Inspector {
  /// The most frames of a thread that gdb prints. A stack overflow has hundreds of thousands.
  private static let frameLimit = 50
  private static let briefLimits: (processes: Int, frames: Int, lines: Int) = (4, 12, 80)

  func printStacks() throws(Problem) {
    let (gdb, pySpy) = (Self.tool("gdb"), Self.tool("py-spy"))
    var missing: [String] = []
    for process in try selectedProcesses() {
      print("== \(node.name), \(process.title)")
      for thread in process.threads { print("thread \(eddy_inner_id(thread.id)): \(state(of: thread))") }
      let isPython: Bool = process.isPython
      if isPython, cause?.thread.process === process,
        [.exit, .exit_group].contains(Ptrace.call(of: cause?.thread.id ?? 0)?.number)
      {
        let advice: String = "Python has already shut down. An earlier --at shows its variables."
        let lines: [String] = inspection.lastLines.map { $0.visible(limit: 200) }
        print(lines.isEmpty ? advice : "\(advice) Its log ends with:".quoting(lines))
        continue
      }
      if isPython, pySpy == nil {
        print(
          Diagnostic.note(.missingTool, "to see Python's frames and variables, install py-spy.").line, to: 2)
      }
      if isPython, let pySpy,
        runOnHost(pySpy, ["dump", "--nonblocking", "--locals", "--pid", "\(process.id)"])
      {
        continue
      }
      if gdb.map({ printStacks(of: process, with: $0) }) != true {
        missing.append("process \(process.innerID)")
      }
    }
    guard !missing.isEmpty else { return }
    let reason = gdb == nil ? "gdb is not installed" : "gdb failed"
    throw Problem("cannot print the stacks of \(missing.joined(separator: ", ")): \(reason)")
  }

  /// The processes with their threads, short enough for an explanation.
  func describe(_ processes: [VirtualProcess], withStacks: Bool) -> [String] {
    var stackCount: Int = 0
    let lines: [String] = processes.flatMap { (process: VirtualProcess) -> [String] in
      let threads: [String] = process.threads.map { "thread \(eddy_inner_id($0.id)): \(state(of: $0))" }
      guard withStacks, stackCount < Self.briefLimits.processes, !process.isShell
      else { return [process.title] + threads }
      stackCount += 1
      let stacks: [String] = briefStacks(of: process)
      return [process.title] + (stacks.isEmpty ? threads : stacks)
    }
    let rest: Int = lines.count - Self.briefLimits.lines
    return lines.prefix(Self.briefLimits.lines) + (rest > 0 ? ["… \(rest.counted("more line"))"] : [])
  }

  /// Empty without gdb or py-spy.
  private func briefStacks(of process: VirtualProcess) -> [String] {
    guard let file = try? FileSystem.memoryFile(with: "") else { return [] }
    let output: String = "/proc/\(System.processID)/fd/\(file.number)"
    var isTaken: Bool = false
    if process.isPython, let pySpy = Self.tool("py-spy") {
      isTaken = runOnHost(pySpy, ["dump", "--nonblocking", "--pid", "\(process.id)"], to: output)
    }
    if !isTaken, let gdb = Self.tool("gdb") { _ = printStacks(of: process, with: gdb, brieflyTo: output) }
    let text: String = String(decoding: (try? FileSystem.bytes(of: output)) ?? [], as: UTF8.self)
    _ = consume file
    let advice: [String] =
      process.isPython && !isTaken && !text.isEmpty ? ["(To see Python's frames, install py-spy.)"] : []
    return advice
      + text.split(separator: "\n").drop { !$0.hasPrefix("Thread ") }.map {
        String($0).replacing("/proc/\(process.id)/root", with: "").visible(limit: 200)
      }
  }

  private static func tool(_ name: String) -> String? {
    FileSystem.executable(name, in: System.environment["PATH"] ?? "")
  }

  private func state(of thread: VirtualThread) -> String {
    if let cause, cause.thread === thread {
      return cause.signal == 0 ? "about to fail" : "about to get signal \(Signal(rawValue: cause.signal))"
    }
    if let call = thread.blocked?.call.number { return "blocked in \(call)" }
    if thread.spinWait.cycleLength != nil { return "in a spin wait" }
    if thread.spinWait.wasPreempted { return "computing" }
    if node.scheduler.isSleeping(thread), let call = thread.currentCall { return "waiting in \(call)" }
    return node.scheduler.isPaused ? "paused by a fault" : "runnable"
  }

  private func printStacks(of process: VirtualProcess, with gdb: String, brieflyTo output: String? = nil)
    -> Bool
  {
    guard let file = try? FileSystem.memoryFile(with: "") else { return false }
    let corePath = "/proc/\(System.processID)/fd/\(file.number)"
    guard (try? core(of: process).write(to: RealFile(corePath, writes: true))) != nil else { return false }
    let settings = [
      "sysroot /proc/\(process.id)/root", "auto-load off",
      "print frame-arguments \(output == nil ? "all" : "presence")",
      "print thread-events off", "print frame-info location",
    ]
    // The thread that gets a signal is the core file's first thread.
    let hasSignal = cause?.thread.process === process && cause?.signal != 0
    let locals =
      hasSignal
      ? ["-ex", "echo The innermost frames, with their variables:\\n", "-ex", "backtrace -full 4"] : []
    let arguments =
      ["-q", "-nx", "-batch"] + settings.flatMap { ["-iex", "set \($0)"] } + locals
      + [
        "-ex",
        "thread apply all -ascending backtrace \(output == nil ? Self.frameLimit : Self.briefLimits.frames)",
        "/proc/\(process.id)/exe",
        corePath,
      ]
    let succeeded = runOnHost(gdb, arguments, to: output)
    _ = consume file
    return succeeded
  }

  /// Returns whether the program has succeeded.
  private func runOnHost(_ path: String, _ arguments: [String], to output: String? = nil) -> Bool {
    if let output {
      return runOnHost(
        "/bin/sh", ["-c", #"exec "$@" </dev/null >"$0" 2>/dev/null"#, output, path] + arguments)
    }
    // Otherwise gdb would ask a server for the symbols of the user's programs.
    let environment = System.environment.filter { $0.key != "DEBUGINFOD_URLS" }.map { "\($0)=\($1)" }
    return UntracedProgram(path: path, arguments: [path] + arguments, environment: environment).run() == 0
  }
}
