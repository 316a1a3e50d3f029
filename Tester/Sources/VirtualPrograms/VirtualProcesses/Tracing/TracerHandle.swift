import CEddyVirtualProcess
import EddyEventLoop
import EddyRun

/// The nodes of a run, traced by this process, or by a fork if this one may not make the namespaces that they need.
///
/// One process traces all of them. Two, each with half of the nodes on a processor of its own, were 1.15 times as fast in the
/// median of six runtimes with 5 and 25 nodes, and the seeds of a range fill all processors in any case.
enum TracerHandle {
  case local(Tracer)
  case forked(ForkedTracer)

  init(_ setup: NodeSetup, seeds: [UInt64], processor: Int32) {
    let rights = eddy_group_needed_rights()
    func make() -> Tracer {
      // If all nodes must share a namespace, their process ids follow from the order in which all nodes run.
      Tracer(
        setup, seeds: seeds, processor: processor, sharesNamespaces: rights == EDDY_RIGHTS_OVER_ONE_NAMESPACE)
    }
    let forked = rights == EDDY_RIGHTS_OF_PARENT ? nil : try? ForkedTracer(rights, make)
    self = forked.map { .forked($0) } ?? .local(make())
  }

  func carryOut(_ step: GroupStep) -> GroupReport {
    switch self {
    case .local(let group): group.carryOut(step)
    case .forked(let group): group.carryOut(step)
    }
  }

  /// Ends all programs. Those of a fork end with this value.
  func end() { if case .local(let group) = self { group.end() } }
}

/// Nodes that are traced by a fork of this process, which may make the namespaces that they need. It has a channel for steps
/// and one for reports.
final class ForkedTracer {
  private let process: Int32
  private let steps: Channel.Sender
  private let reports: Channel.Receiver

  /// - Parameters:
  /// - rights: The way in which the process gets the right to make namespaces.
  ///   - make: Makes the group, in the new process.
  init(_ rights: eddy_group_rights, _ make: () -> Tracer) throws(Errno) {
    let steps = try Channel.open()
    let reports = try Channel.open()
    let process = eddy_group_fork(rights)
    if process == 0 { Self.serve(steps.1, reports.0, make()) }
    self.process = try Errno.check(process)
    self.steps = steps.0
    self.reports = reports.1
  }

  /// Ends all programs, and the process.
  deinit {
    try? steps.send(IPCMessage())
    _ = eddy_group_wait(process)
  }

  func carryOut(_ step: GroupStep) -> GroupReport {
    // If the process has ended, there is no report.
    try? steps.send(IPCMessage(step))
    if var message = try? reports.receive() { return message.takeReport() }
    let cause = RunFailure.Cause.crashed(status: "Eddy's tracer process for it has exited")
    return GroupReport(
      reports: step.steps.prefix(1).map { NodeReport(node: $0.node, event: NodeEvent(failure: cause)) })
  }

  /// Main loop of the new process: it carries out steps until an empty message comes.
  private static func serve(
    _ steps: Channel.Receiver, _ reports: Channel.Sender, _ group: Tracer
  ) -> Never {
    while var message = try? steps.receive(), !message.bytes.isEmpty {
      let report = IPCMessage(group.carryOut(message.takeStep()))
      guard (try? reports.send(report)) != nil else { break }
    }
    group.end()
    eddy_group_exit()
  }
}

/// A pipe for messages between two processes, one of which was forked from the other after this was made.
///
/// Each process keeps one end and lets go of the other, so that it notices when the other process has ended.
enum Channel {
  final class Sender {
    private let pipe: Descriptor

    init(_ pipe: consuming Descriptor) { self.pipe = pipe }

    func send(_ message: IPCMessage) throws {
      var whole = IPCMessage()
      whole.put(bytes: message.bytes)
      try whole.bytes.withUnsafeBytes { try pipe.writeAll($0) }
    }
  }

  final class Receiver {
    private let pipe: Descriptor

    init(_ pipe: consuming Descriptor) { self.pipe = pipe }

    /// Waits for the next message. Nil if the sender has ended.
    func receive() throws -> IPCMessage? {
      guard let length = try read(MemoryLayout<Int>.size) else { return nil }
      var header = IPCMessage(length)
      return try read(header.take()).map { IPCMessage($0) }
    }

    private func read(_ count: Int) throws -> [UInt8]? {
      var bytes = [UInt8](repeating: 0, count: count)
      var filled = 0
      while filled < count {
        let read = try bytes.withUnsafeMutableBytes {
          try pipe.read(into: UnsafeMutableRawBufferPointer(rebasing: $0[filled...]))
        }
        guard let read, read > 0 else { return nil }
        filled += read
      }
      return bytes
    }
  }

  static func open() throws(Errno) -> (Sender, Receiver) {
    let pipe = try Pipe()
    return (Sender(pipe.writeEnd), Receiver(pipe.readEnd))
  }
}
