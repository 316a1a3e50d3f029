import CEddyVirtualProcess
import EddyHistory
import EddyVirtualKernel

/// The stack of a stopped thread, and the frames of it that identify a crash.
struct NativeStack {
  private static let depthLimit = 128
  /// More than one, because the innermost may be a helper that many bugs share. A stripped static program needs more,
  /// because the frames of abort(3) look like its own.
  private static let frameCounts: (usual: Int, withLibrary: Int) = (3, 8)
  /// A fault this close to the stack pointer is a stack overflow.
  private static let guardSize: UInt64 = 64 << 10
  private static let systemLibraries: [String] = [
    "ld-", "libc.", "libc-", "libc++", "libm.", "libpthread", "libstdc++", "libgcc_s", "libunwind", "libasan",
    "libubsan", "libtsan", "libstd-", "libswiftCore",
  ]
  private static let interpreters: [String] = [
    "python", "libpython", "ruby", "libruby", "perl", "libperl", "php", "libnode", "libjvm", "beam.",
  ]

  private struct Named {
    /// In the process, and inside the instruction.
    let address: UInt64
    let file: String
    let frame: CrashSite.Frame
    let isRuntime: Bool
  }

  private let process: VirtualProcess
  /// From the inside out.
  let frames: [eddy_frame]

  init(of process: VirtualProcess, from registers: Ptrace.Registers) {
    var registers: Ptrace.Registers = registers
    var all = [eddy_frame](repeating: eddy_frame(), count: Self.depthLimit)
    let count: Int32 = eddy_stack_unwind(process.id, &registers, &all, Int32(all.count))
    self.process = process
    frames = Array(all.prefix(Int(count)))
  }

  /// The innermost frames of the program's own code. Empty if they would say nothing about the bug.
  func ownFrames(_ origin: eddy_signal_origin) -> [CrashSite.Frame] {
    let addresses: [UInt64] = frames.map { $0.address &- ($0.is_interrupted ? 0 : 1) }
    if let top = frames.first, !origin.is_sent,
      origin.address &- top.stack &+ Self.guardSize < 2 * Self.guardSize,
      frames.count == Self.depthLimit
    {
      return recursion(in: addresses.suffix(Self.depthLimit / 2))
    }
    let all: [Named] = addresses.uniqued().prefix(32).compactMap { name($0, needsLine: false) }
    var own: [Named] = all.filter { !$0.isRuntime }
    guard let innermost = own.first else { return [] }
    // An interpreter sends the signals of all scripts from one place.
    if origin.is_sent, isInterpreter(innermost.file) { return [] }
    if origin.is_sent, let index = own.firstIndex(where: { !$0.frame.reportsErrors }) {
      own.removeFirst(index)
    }
    let helperCount: Int = own.prefix { $0.frame.reportsErrors }.count
    let hasLibrary: Bool = origin.is_sent && own[0].address == addresses[0] && own[0].frame.function.isEmpty
    let chosen: ArraySlice<Named> = own.prefix(
      hasLibrary ? Self.frameCounts.withLibrary : Self.frameCounts.usual + helperCount)
    return chosen.enumerated().map { (index: Int, named: Named) -> CrashSite.Frame in
      // The line of an outer frame would split one bug more often than it tells two apart.
      if index > 1 + helperCount, !named.frame.function.isEmpty {
        return CrashSite.Frame(function: named.frame.function, place: "")
      }
      return (name(named.address, needsLine: true) ?? named).frame
    }
  }

  /// As `FUNCTION (FILE:LINE)`. Nil in an interpreter.
  var innermostOwnLine: String? {
    let addresses: [UInt64] = frames.prefix(32).map { $0.address &- ($0.is_interrupted ? 0 : 1) }
    guard let own = addresses.lazy.compactMap({ name($0, needsLine: false) }).first(where: { !$0.isRuntime }),
      !isInterpreter(own.file), let frame = name(own.address, needsLine: true)?.frame
    else { return nil }
    return frame.function.isEmpty ? frame.place : "\(frame.function) (\(frame.place))"
  }

  /// Nil unless the address is in a named function of the program's own code.
  static func ownFunction(at address: UInt64, in process: VirtualProcess) -> String? {
    let stack = NativeStack(process: process)
    guard let named = stack.name(address, needsLine: false), !named.isRuntime,
      !stack.isInterpreter(named.file)
    else { return nil }
    return named.frame.function.isEmpty ? nil : named.frame.function
  }

  private init(process: VirtualProcess) { (self.process, frames) = (process, []) }

  /// The functions of an endless recursion, in an order that does not depend on which of them ran out of stack.
  private func recursion(in addresses: ArraySlice<UInt64>) -> [CrashSite.Frame] {
    let own: [Named] = Set(addresses).sorted().compactMap { name($0, needsLine: false) }.filter {
      !$0.isRuntime
    }
    let frames: [CrashSite.Frame] = own.map(\.frame).map {
      $0.function.isEmpty ? $0 : CrashSite.Frame(function: $0.function, place: "")
    }
    return Array(frames.uniqued().prefix(Self.frameCounts.usual))
  }

  private func isInterpreter(_ file: String) -> Bool {
    Inspector.shells.contains(file) || Self.interpreters.contains(where: file.hasPrefix)
      || process.isNodeJS && file.hasPrefix("node")
  }

  private func name(_ address: UInt64, needsLine: Bool) -> Named? {
    var name = eddy_frame_name()
    guard eddy_frame_describe(process.id, address, needsLine, &name) else { return nil }
    let (file, line): (String, String) = (String(field: name.file), String(field: name.line))
    let frame = CrashSite.Frame(
      function: Self.plainName(String(field: name.function)),
      place: line.isEmpty ? "\(file)+0x\(String(name.address, radix: 16))" : line)
    let isRuntime: Bool = name.is_runtime || Self.systemLibraries.contains(where: file.hasPrefix)
    return Named(address: address, file: file, frame: frame, isRuntime: isRuntime)
  }

  /// Without parameters, template arguments, and the compiler's suffixes such as `.cold`.
  private static func plainName(_ symbol: String) -> String {
    var (name, depth): (String, Int) = ("", 0)
    for character in symbol.replacing("(anonymous namespace)::", with: "") {
      if depth == 0, "(.".contains(character), !name.hasPrefix("_$") { break }
      if character == "<" { depth += 1 }
      if depth == 0 { name.append(character) }
      if character == ">", depth > 0 { depth -= 1 }
    }
    return name.visible(limit: 80)
  }
}
