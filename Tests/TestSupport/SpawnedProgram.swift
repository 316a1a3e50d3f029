package import EddyEventLoop
package import Foundation

/// A program that a test has started. It is killed when this object is released.
package final class SpawnedProgram {
  package enum Exit: Hashable, Sendable {
    case code(Int32)
    case signal(Signal)
  }

  package let id: pid_t
  private var knownExit: Exit?

  /// The program inherits only these three descriptors, and no blocked or ignored signals.
  ///
  /// - Parameter variables: Added to the environment of this process.
  package init(
    _ path: String, _ arguments: [String], variables: [String: String] = [:],
    standardInput: borrowing Descriptor, standardOutput: borrowing Descriptor,
    standardError: borrowing Descriptor
  ) throws(Errno) {
    var (actions, attributes) = (posix_spawn_file_actions_t(), posix_spawnattr_t())
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_adddup2(&actions, standardInput.number, 0)
    posix_spawn_file_actions_adddup2(&actions, standardOutput.number, 1)
    posix_spawn_file_actions_adddup2(&actions, standardError.number, 2)
    closeDescriptors(&actions, from: 3)

    var signals = sigset_t()
    posix_spawnattr_init(&attributes)
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigfillset(&signals)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF))

    let environment = ProcessInfo.processInfo.environment.merging(variables) { $1 }
    let argv = ([path] + arguments).map { strdup($0) }
    let envp = environment.map { strdup("\($0)=\($1)") }
    defer { for text in argv + envp { free(text) } }
    var id = pid_t()
    try Errno.check(-posix_spawn(&id, path, &actions, &attributes, argv + [nil], envp + [nil]))
    self.id = id
  }

  deinit {
    signal(.kill)
    wait()
  }

  /// Nil while the program runs.
  package var exit: Exit? { reap(WNOHANG) }

  /// Does nothing once the program has ended.
  package func signal(_ signal: Signal) {
    if knownExit == nil { kill(id, signal.rawValue) }
  }

  @discardableResult
  package func wait() -> Exit {
    while true {
      if let exit = reap(0) { return exit }
    }
  }

  private func reap(_ options: Int32) -> Exit? {
    guard knownExit == nil else { return knownExit }
    var status: Int32 = 0
    let result = waitpid(id, &status, options)
    precondition(result >= 0 || errno == EINTR, "other code has waited for this process")
    guard result == id else { return nil }
    knownExit = status & 0x7F == 0 ? .code(status >> 8) : .signal(Signal(rawValue: status & 0x7F))
    return knownExit
  }
}

/// glibc has it since 2.34, but Swift's module does not declare it.
@_silgen_name("posix_spawn_file_actions_addclosefrom_np")
@discardableResult
private func closeDescriptors(_ actions: UnsafeMutablePointer<posix_spawn_file_actions_t>, from first: Int32)
  -> Int32
