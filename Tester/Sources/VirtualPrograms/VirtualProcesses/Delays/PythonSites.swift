import CEddyVirtualProcess
import EddyTiming
import EddyVirtualKernel

/// The places at which CPython may switch threads. The hooks of python_hooks.py ask at each whether to delay the thread.
final class PythonSites {
  /// The numbers that the hooks ask for, as negated process IDs of sched_getaffinity(2).
  private enum Question: Int32 {
    case started = 1
    case mayContinue, failed, repeatAtNextThread, firstSite
  }

  private struct Interpreter {
    let api: eddy_python
    var isMainThreadHooked: Bool = false
    var hasEverStarted: Bool = false
  }

  /// The descriptor on which a thread reads to be delayed without the GIL, and writes the description of its stack.
  static let channel: Int32 = -0xEDD

  /// The bits of an answer: see python_hooks.py.
  private static let askNextTime: UInt64 = 1 << 0, askRarely: UInt64 = 1 << 6, askNever: UInt64 = 1 << 62
  private static let hold: UInt64 = 1 << 63, sparesLibraries: UInt64 = 1
  private static let eagerVisits: Int = 32
  /// The credit for a node's first thread. Each pays for 4,096 events of the hooks, which take about 4 ms.
  private static let allowance: Double = 64

  private unowned let delays: ThreadDelays
  private let salt: UInt64
  /// By the ID of the process. Those without CPython are listed too, so that they are searched only once.
  private var interpreters: [Int32: Interpreter] = [:]
  private var visitCounts: [Int32: Int] = [:]
  /// By the ID of a thread that has been told to release the GIL.
  private var granted: [Int32: ThreadDelays.Delay] = [:]
  private var threadCount: Int = 0
  private var credit: Int = 0

  init(of delays: ThreadDelays, salt: UInt64) { (self.delays, self.salt) = (delays, salt) }

  // MARK: Processes

  func didFork(_ child: VirtualProcess, from parent: VirtualProcess) {
    interpreters[child.id] = interpreters[parent.id]
  }

  func forget(_ process: VirtualProcess) { interpreters[process.id] = nil }

  /// Takes a thread that has stopped at its creation of another. Returns whether its process gets sites.
  func didAddThread(by creator: VirtualThread) -> Bool {
    let process: VirtualProcess = creator.process
    var interpreter: Interpreter = interpreters[process.id] ?? Interpreter(api: eddy_python_find(process.id))
    defer { interpreters[process.id] = interpreter }
    guard interpreter.api.has_sites, process.hasClockPage else { return false }
    // A test may start its threads late, and a server may start one for each request.
    threadCount += 1
    credit = max(credit, Int((Self.allowance / Double(threadCount).squareRoot()).rounded(.up)))
    guard !interpreter.isMainThreadHooked else { return true }
    var api: eddy_python = interpreter.api
    interpreter.isMainThreadHooked = eddy_python_start_sites(creator.id, &api)
    return interpreter.isMainThreadHooked
  }

  /// Whether no GIL keeps a new thread from finishing before the hooks are installed.
  func mayEscapeHooks(_ thread: VirtualThread) -> Bool {
    interpreters[thread.process.id].map { $0.api.is_free_threaded && !$0.hasEverStarted } ?? false
  }

  // MARK: Questions

  /// The set of CPUs that answers a call. Nil unless the hooks have made it.
  func answer(_ call: Syscall, of thread: VirtualThread, at now: Instant) -> UInt64? {
    let number: Int32 = 0 &- Int32(truncatingIfNeeded: call.arguments[0])
    let process: VirtualProcess = thread.process
    guard call.number == .sched_getaffinity, number > 0, interpreters[process.id]?.api.has_sites == true
    else {
      return nil
    }
    switch Question(rawValue: number) ?? .firstSite {
    case .started:
      interpreters[process.id]?.hasEverStarted = true
      delays.report(NodeEvent(.threadedCode(hasSites: true)))
      if !delays.selection.includesLibraries { return Self.sparesLibraries }
    case .failed: delays.report(NodeEvent(.threadedCode(hasSites: false), "Python under a profiler"))
    case .mayContinue where credit > 0:
      credit -= 1
      return Self.askNextTime
    case .mayContinue: if thread.id == process.id { interpreters[process.id]?.isMainThreadHooked = false }
    case .repeatAtNextThread: interpreters[process.id]?.isMainThreadHooked = false
    case .firstSite: return visit(number - Question.firstSite.rawValue, by: thread, at: now)
    }
    return 0
  }

  func takeDelay(of thread: VirtualThread) -> ThreadDelays.Delay? { granted.removeValue(forKey: thread.id) }

  /// - Parameter place: A hash of the site.
  private func visit(_ place: Int32, by thread: VirtualThread, at now: Instant) -> UInt64 {
    let selection: SiteSelection = delays.selection
    let site = UInt64(place)
    guard selection.selects(key: selection.seed ^ site) else { return Self.askNever }
    let process: VirtualProcess = thread.process
    guard process.threads.count > 1, !(selection.sparesMainThread && thread.id == process.id) else {
      return Self.askNextTime
    }
    visitCounts[place, default: 0] += 1
    let number: Int = visitCounts[place, default: 0]
    granted[thread.id] = delays.visit(code: site + 1, key: salt ^ site, number: number, at: now)
    return (number < Self.eagerVisits ? Self.askNextTime : Self.askRarely)
      | (granted[thread.id] == nil ? 0 : Self.hold)
  }
}
