import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess
import EddyText
import EddyVirtualDisk
import EddyVirtualKernel

extension Inspector {
  /// The most frames of a thread that gdb prints. A stack overflow has hundreds of thousands.
  private static let frameLimit = 50

  func printStacks() throws(Problem) {
    let path = System.environment["PATH"] ?? ""
    let (gdb, pySpy) = (FileSystem.executable("gdb", in: path), FileSystem.executable("py-spy", in: path))
    var missing: [String] = []
    for process in try selectedProcesses() {
      print("== \(node.name), \(process.title)")
      for thread in process.threads { print("thread \(eddy_inner_id(thread.id)): \(state(of: thread))") }
      let isPython = process.names.first?.hasPrefix("python") == true
      if isPython, cause?.thread.process === process,
        [.exit, .exit_group].contains(Ptrace.call(of: cause?.thread.id ?? 0)?.number)
      {
        print(
          "Python has already shut down. 'eddy logs' shows its traceback, and an earlier --at shows its variables."
        )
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

  private func printStacks(of process: VirtualProcess, with gdb: String) -> Bool {
    guard let file = try? FileSystem.memoryFile(with: "") else { return false }
    let corePath = "/proc/\(System.processID)/fd/\(file.number)"
    guard (try? core(of: process).write(to: RealFile(corePath, writes: true))) != nil else { return false }
    let settings = [
      "sysroot /proc/\(process.id)/root", "auto-load off", "print frame-arguments all",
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
        "-ex", "thread apply all -ascending backtrace \(Self.frameLimit)", "/proc/\(process.id)/exe",
        corePath,
      ]
    let succeeded = runOnHost(gdb, arguments)
    _ = consume file
    return succeeded
  }

  /// Returns whether the program has succeeded.
  private func runOnHost(_ path: String, _ arguments: [String]) -> Bool {
    // Otherwise gdb would ask a server for the symbols of the user's programs.
    let environment = System.environment.filter { $0.key != "DEBUGINFOD_URLS" }.map { "\($0)=\($1)" }
    return UntracedProgram(path: path, arguments: [path] + arguments, environment: environment).run() == 0
  }
}
