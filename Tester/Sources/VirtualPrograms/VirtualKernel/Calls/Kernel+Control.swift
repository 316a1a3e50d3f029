// The system call of `eddy-ctl`: a marked sched_yield(2), for which Linux itself returns 0.
//
// The first call submits the command line. Later calls wait for the reply, and return it piece by piece.

/// A command line that a process has submitted, and the part of the reply that it has not fetched.
struct PendingControl {
  let id: Int
  /// Nil until the reply arrives.
  var exitCode: UInt8?
  var output: ArraySlice<UInt8> = []
  var errors: ArraySlice<UInt8> = []
  /// The main program of a suite's service never gets a reply.
  var isIdle: Bool = false
}

extension VirtualProcess {
  /// Whether it is Eddy's own process, which only keeps a service running for its commands.
  package var isIdle: Bool { control?.isIdle == true }
}

/// What the program does next.
private enum ControlStep: Int {
  case printOutput = 1
  case printErrors = 2
  case exit = 3
  case wait = 4

  /// - Parameter value: The number of bytes in the buffer, or the exit code.
  func decision(_ value: Int) -> Decision { .emulate((rawValue << 16) | value) }
}

extension Kernel {
  /// Nil unless `eddy-ctl` makes the call in a service.
  func controlServices(_ call: Syscall, _ thread: VirtualThread) -> Decision? {
    guard let arguments = ControlArguments(call), didRequestControl != nil else { return nil }
    let process = thread.process
    guard let pending = process.control else { return submitControl(arguments, process) }
    guard let code = pending.exitCode else { return block(call, thread, on: .control) }
    let isOutput = !pending.output.isEmpty
    let text: ArraySlice<UInt8> = isOutput ? pending.output : pending.errors
    guard !text.isEmpty else { return ControlStep.exit.decision(Int(code)) }
    let piece: ArraySlice<UInt8> = text.prefix(arguments.capacity)
    guard host.store(bytes: piece, at: arguments.buffer, of: process) else { return Decision.fail(.EFAULT) }
    if isOutput {
      process.control?.output.removeFirst(piece.count)
      return ControlStep.printOutput.decision(piece.count)
    }
    process.control?.errors.removeFirst(piece.count)
    return ControlStep.printErrors.decision(piece.count)
  }

  private func submitControl(_ arguments: ControlArguments, _ process: VirtualProcess) -> Decision {
    guard let bytes = host.bytes(arguments.length, at: arguments.commandLine, of: process) else {
      return .fail(.EFAULT)
    }
    let words: [ArraySlice<UInt8>] = bytes.split(separator: 0, omittingEmptySubsequences: false)
    let texts: [String] = words.dropFirst().dropLast().map { String(decoding: $0, as: UTF8.self) }
    controlCount += 1
    process.control = PendingControl(id: controlCount, isIdle: texts == ["--idle"])
    if !process.isIdle { didRequestControl?(controlCount, texts) }
    return ControlStep.wait.decision(0)
  }

  /// Gives a reply to the process that waits for it, if that process is still alive.
  package func finishControl(
    _ id: Int, exitCode: UInt8, output: [UInt8], errors: [UInt8], among processes: [VirtualProcess]
  ) {
    guard let process = processes.first(where: { $0.control?.id == id }) else { return }
    process.control = PendingControl(id: id, exitCode: exitCode, output: output[...], errors: errors[...])
    for thread in process.threads where thread.blocked?.cause == .control { resume(thread, .decide) }
  }
}
