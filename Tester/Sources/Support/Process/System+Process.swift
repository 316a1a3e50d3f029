import CEddyProcess
public import EddyEventLoop

extension System {
  /// A Unix time in UTC, in a format of `strftime`.
  package static func date(_ seconds: Int, as format: String) -> String {
    String(unsafeUninitializedCapacity: 64) { text in
      text.withMemoryRebound(to: CChar.self) {
        eddy_format_time(Int64(seconds), format, $0.baseAddress!, $0.count)
      }
    }
  }

  /// This process's id.
  package static var processID: Int32 { eddy_process_id() }

  /// The start of the hash that the linker gave this executable, or nil if it has none. `strip` does not change it.
  package static var buildID: String? {
    let id = eddy_build_id()
    return id == 0 ? nil : String(id.bigEndian, radix: 16)
  }

  /// This process's environment variables.
  public static var environment: [String: String] {
    var variables: [String: String] = [:]
    var entry = eddy_environment()
    while let text = entry.pointee {
      let parts = String(cString: text).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { variables[String(parts[0])] = String(parts[1]) }
      entry += 1
    }
    return variables
  }

  /// Sets a variable of this process's environment, which its children inherit. Only while it has one thread.
  package static func setVariable(_ name: String, to value: String) throws(Errno) {
    try Errno.check(eddy_set_variable(name, value))
  }

  /// Removes a variable of this process's environment, also from `/proc/self/environ`. Only while it has one thread.
  package static func removeVariable(_ name: String) { eddy_remove_variable(name) }

  /// Changes the working directory, and `PWD` with it.
  package static func changeDirectory(to path: String) throws(Errno) {
    try Errno.check(eddy_change_directory(path))
    try setVariable("PWD", to: path)
  }

  /// Replaces this process by a program, with these arguments behind its name. Returns only by throwing why it cannot.
  public static func execute(_ path: String, _ arguments: [String]) throws(Errno) {
    var words: [UnsafeMutablePointer<CChar>?] = ([path] + arguments).map { word in
      let bytes = word.utf8CString
      let copy = UnsafeMutablePointer<CChar>.allocate(capacity: bytes.count)
      for (index, byte) in bytes.enumerated() { copy[index] = byte }
      return copy
    }
    defer { for word in words { word?.deallocate() } }
    words.append(nil)
    try Errno.check(eddy_execute(path, words))
  }

  /// The number of processors this process may run on, at least 1.
  package static var processorCount: Int { max(1, Int(eddy_processor_count())) }

  /// The numbers of the processors that this process may run on, beginning with the one that it runs on.
  package static var allowedProcessors: [Int32] {
    var numbers = [Int32](repeating: 0, count: processorCount)
    let count = eddy_allowed_processors(&numbers, Int32(numbers.count))
    return Array(numbers.prefix(max(0, Int(count))))
  }

  /// Raises the limit of open descriptors to the maximum that the system lets this process have. The
  /// default of 1,024 is too low for a parent whose children take several descriptors each.
  package static func raiseDescriptorLimit() {
    // A process may always raise its own limit to its maximum.
    _ = eddy_raise_descriptor_limit()
  }

  /// Makes a write beyond the limit of a file's length (`ulimit -f`) fail with EFBIG instead of ending this process. Child
  /// processes keep the default.
  package static func ignoreFileLimits() { eddy_ignore_sigxfsz() }

  /// From now on, says on standard error which signal ends this process.
  package static func announceInterruptions() { eddy_announce_interruptions() }

  /// Delays the effect of SIGINT, SIGTERM and SIGHUP by some seconds. Returns whether ``endDeferral()`` must follow.
  package static func deferInterruptions(seconds: Int32 = 5) -> Bool { eddy_defer_interruptions(seconds) }

  /// The number of the signal that is about to end this process.
  package static var deferredInterruption: Int32? {
    let number = eddy_deferred_interruption()
    return number == 0 ? nil : number
  }

  /// Gives signals their earlier effect, unless one has arrived.
  package static func endDeferral() { eddy_end_deferral() }

  /// The bytes of a process's memory that are in RAM; 0 if there is no such process.
  package static func residentMemory(of process: Int32) -> Int { max(0, Int(eddy_resident_memory(process))) }

  /// The width in columns of the terminal open at `descriptor`, nil if it is no terminal.
  package static func terminalWidth(of descriptor: Int32) -> Int? {
    let width = eddy_terminal_width(descriptor)
    return width < 0 ? nil : Int(width)
  }
}

extension System {
  /// The end of a fork of this process.
  package struct ForkEnd {
    /// The exit code or the signal.
    package let exit: ChildProcess.Exit
    /// The end of what it wrote on standard error, if it was quiet.
    package let errors: String
  }

  /// Forks this process, which must have one thread, and waits for the end of the child. Returns nil in the child.
  ///
  /// The child ends no later than this process.
  ///
  /// - Parameter isQuiet: Whether the child's standard error is kept from this process's.
  package static func fork(isQuiet: Bool) throws(Errno) -> ForkEnd? {
    let errors = isQuiet ? Descriptor(owning: try Errno.check(eddy_memory_file())) : try Descriptor.null()
    let child = try Errno.check(eddy_fork(isQuiet ? errors.number : -1))
    if child == 0 { return nil }
    var exit = eddy_exit()
    try Errno.check(eddy_fork_wait(child, &exit))
    return ForkEnd(
      exit: ChildProcess.Exit(exit),
      errors: isQuiet ? (try? end(of: errors)) ?? "" : "")
  }

  private static func end(of file: borrowing Descriptor) throws(Errno) -> String {
    try file.seek(backFromEnd: 1 << 14)
    var bytes = [UInt8](repeating: 0, count: 1 << 14)
    var count = 0
    bytes.withUnsafeMutableBytes { count = (try? file.read(into: $0)) ?? 0 }
    return String(decoding: bytes.prefix(count), as: UTF8.self)
  }

  /// A number, 0 at first, that this process and its later forks share; nil if there is no memory. Never released.
  package static func sharedNumber() -> UnsafeMutablePointer<Int64>? { eddy_shared_number() }
}
