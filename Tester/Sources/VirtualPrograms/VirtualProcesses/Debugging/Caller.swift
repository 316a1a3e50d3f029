import CEddyVirtualProcess
import EddyHistory
import EddySimulatedRuns
import EddyVirtualKernel

/// A stopped thread, and the lines of the user's program that it is running.
struct Caller {
  /// Such as `the main thread`.
  var thread: String
  /// The name of a Python thread that this one is starting.
  var startedThread: String?
  /// As `FUNCTION (FILE:LINE)`: the innermost line outside the standard library, and perhaps the user's lines behind that.
  var frames: [String]
  /// Of Python, a line for each file outside the standard library, from the inside out. Of Go, the user's innermost line.
  var stack: [SourceFrame] = []

  /// An interpreted program has no frames here. CPython can give them: see ``init(python:fallback:)``.
  init(_ thread: VirtualThread) {
    var registers: Ptrace.Registers = Ptrace.registers(of: thread.id)
    var all = [eddy_go_frame](repeating: eddy_go_frame(), count: 64)
    let count: Int32 = eddy_go_describe_stack(thread.process.id, &registers, &all, Int32(all.count))
    guard count >= 0 else {
      self.thread = Self.name(of: thread)
      frames = NativeStack(of: thread.process, from: registers).innermostOwnLine.map { [$0] } ?? []
      return
    }
    let stack: ArraySlice<eddy_go_frame> = all.prefix(Int(count))
    let chosen: [eddy_go_frame?] = [stack.first, stack.first { !$0.is_dependency }]
    let lines: [String] = chosen.compactMap { $0.map { String(field: $0.text) } }.uniqued()
    frames = lines
    if let text = chosen[1].map({ String(field: $0.text) }), let place = text.split(separator: " (").last {
      self.stack = [SourceFrame(text: text, file: String(place.prefix { $0 != ":" }))]
    }
    // Goroutines have no names, and move between threads.
    let outermost: String? = stack.last.map { String(field: $0.text) }
    self.thread =
      outermost.flatMap { lines.contains($0) ? nil : "the goroutine of `\($0)`" } ?? "a goroutine"
  }

  /// - Parameter fields: What `describe_stack` of python_hooks.py has written.
  init(python fields: [UInt8], fallback: Caller) {
    let texts: [String] = fields.split(separator: 0, omittingEmptySubsequences: false).map {
      String(decoding: $0, as: UTF8.self).visible(limit: 1_000)
    }
    self = fallback
    guard texts.count > 2 else { return }
    if !texts[0].isEmpty {
      thread = texts[0] == "MainThread" ? "the main thread" : "the thread `\(texts[0].visible(limit: 160))`"
    }
    if !texts[1].isEmpty { startedThread = "the thread `\(texts[1].visible(limit: 160))`" }
    frames = Array(texts.dropFirst(2).prefix { !$0.isEmpty })
    stack = stride(from: frames.count + 3, to: texts.count - 1, by: 2).map {
      SourceFrame(text: texts[$0], file: texts[$0 + 1])
    }
  }

  /// Such as `` at `draw (tickets.c:8)` ``; empty without frames.
  var place: String {
    zip([" at", ", called from", " and"], frames).map { "\($0) `\($1.visible(limit: 240))`" }.joined()
  }

  /// Threads are numbered in the order of their creation. Some runtimes also give them names.
  static func name(of thread: VirtualThread) -> String {
    let process: VirtualProcess = thread.process
    guard thread.id != process.id else { return "the main thread" }
    let own: [UInt8] = process.procFile("task/\(thread.id)/comm")
    guard own != process.procFile("comm") else { return "thread \(thread.number)" }
    return "thread \(thread.number) (`\(String(decoding: own.dropLast(), as: UTF8.self).visible(limit: 16))`)"
  }

  /// The user's function that a new thread will run. The C library keeps its address in the thread's control block.
  static func startFunction(of thread: VirtualThread) -> String? {
    var words = [UInt64](repeating: 0, count: 256)
    let block = UInt64(Ptrace.registers(of: thread.id).fs_base)
    guard eddy_memory_read(thread.process.id, block, &words, words.count * 8) > 0 else { return nil }
    return words.uniqued().lazy.compactMap { NativeStack.ownFunction(at: $0, in: thread.process) }.first
  }
}

extension String {
  /// The text in an array of C.
  init(field: some BitwiseCopyable) {
    self = withUnsafeBytes(of: field) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
  }
}
