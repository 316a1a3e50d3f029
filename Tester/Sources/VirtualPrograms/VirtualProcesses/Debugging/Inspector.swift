import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyVirtualDisk
import EddyVirtualKernel

/// Looks into a node whose threads are all stopped.
///
/// **Design.** A thread can have only one tracer, so no debugger can attach to the node. The inspector writes a core file
/// from the registers and the memory, and gives that file to gdb. The inspector runs in the tracer, because only the tracer
/// can read the registers and, without root, enter the node's namespaces.
struct Inspector {
  struct Problem: Error {
    let text: String

    init(_ text: String) { self.text = text }
  }

  let node: TracedNode
  let inspection: Inspection
  /// The thread that has hit the breakpoint, and the signal that it was about to get, or 0.
  var cause: (thread: VirtualThread, signal: Int32)?

  static let shells: Set = ["sh", "bash", "dash", "ash", "busybox", "tini", "dumb-init"]

  func run() -> DebugSession.Result {
    do throws(Problem) {
      if inspection.printsStacks { try printStacks() }
      if let path = inspection.corePath { try writeCore(to: path) }
      let code = try inspection.command.map { (command) throws(Problem) in try runInNode(command) }
      return DebugSession.Result(exitCode: code ?? 0)
    } catch {
      return DebugSession.Result(exitCode: 0, problem: error.text)
    }
  }

  /// Prints a line on standard output, or on standard error.
  func print(_ line: String, to stream: Int32 = 1) {
    try? Descriptor(duplicating: stream).writeAll(line.masked + "\n")
  }

  // MARK: Processes

  /// The processes that `--process` selects, or else all. The process that has hit the breakpoint comes first.
  func selectedProcesses() throws(Problem) -> [VirtualProcess] {
    let alive = node.table.processes.filter { !$0.threads.isEmpty }
    let running = alive.filter { !$0.isIdle }
    guard !running.isEmpty else {
      let state: String =
        alive.isEmpty ? "\(node.name) is not running" : "no command is running in \(node.name)"
      throw Problem("\(state) at that time. A shell still shows its files")
    }
    let all =
      running.filter { $0 === cause?.thread.process } + running.filter { $0 !== cause?.thread.process }
    guard let wanted = inspection.process else { return all }
    let selected = all.filter { wanted == String($0.innerID) || $0.names.contains(wanted) }
    guard !selected.isEmpty else {
      let list = all.map { "\n  \($0.title)" }.joined()
      throw Problem(
        "--process: \(node.name) has no process \(wanted) at that time. Its processes are:\(list)")
    }
    return selected
  }

  func core(of process: VirtualProcess) -> CoreFile {
    CoreFile(process, cause: cause?.thread.process === process ? cause : nil)
  }

  // MARK: Core files

  private func writeCore(to path: String) throws(Problem) {
    let candidates = try selectedProcesses()
    let process = candidates.first { Self.shells.isDisjoint(with: $0.names.prefix(1)) } ?? candidates[0]
    let core = core(of: process)
    do throws(Errno) {
      try? FileSystem.remove(path)
      try core.write(to: RealFile(creating: path, permissions: 0o600))
      var words = [process.executable.shellQuoted]
      if !core.usesOnlyHostFiles {
        let directory = path + ".files"
        try core.copyMappedFiles(to: directory)
        let settings = ["sysroot", "solib-search-path"].map { "-iex " + "set \($0) \(directory)".shellQuoted }
        words = settings + ["\(directory)/\(process.executable.pathNames.last ?? "")".shellQuoted]
      }
      print("Wrote a core file of \(process.title)\nTo open the core file, run:", to: 2)
      print("  gdb \(words.joined(separator: " ")) \(path.shellQuoted)", to: 2)
    } catch {
      throw Problem("cannot write the core file \(path): \(error)")
    }
  }
}

extension VirtualProcess {
  /// The path of the program in the node.
  var executable: String { (try? FileSystem.targetOfLink("/proc/\(id)/exe")) ?? "" }

  func procFile(_ name: String) -> [UInt8] { (try? FileSystem.bytes(of: "/proc/\(id)/\(name)")) ?? [] }

  func procLines(_ name: String) -> [Substring] {
    String(decoding: procFile(name), as: UTF8.self).split(separator: "\n")
  }

  /// The lines of `/proc/PID/fdinfo` for all of its descriptors that link to a file.
  func descriptorFields(of file: String) -> [Substring] {
    let names: [String] = (try? FileSystem.entries(of: "/proc/\(id)/fd")) ?? []
    return names.filter { (try? FileSystem.targetOfLink("/proc/\(id)/fd/\($0)")) == file }.flatMap {
      procLines("fdinfo/\($0)")
    }
  }

  var arguments: [String] {
    procFile("cmdline").split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
  }

  /// The file names of the program and of its first two arguments, which include the name of a script.
  var names: [String] { ([executable] + arguments.prefix(2)).compactMap(\.pathNames.last) }

  var isShell: Bool { !Inspector.shells.isDisjoint(with: names.prefix(1)) }

  var isPython: Bool { names.first?.hasPrefix("python") == true }

  /// Such as `process 1002: python3 app.py`.
  var title: String { "process \(innerID): \(arguments.joined(separator: " ").visible(limit: 120))" }
}
