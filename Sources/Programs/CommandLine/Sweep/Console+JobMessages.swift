import EddySweeps
import EddyVirtualProcesses

extension Console {
  /// Sends a message to the process whose job this is.
  func send(_ message: JobMessage) { pass(message.json) }

  /// Makes this job report the files that its nodes create, and the nodes that take its time.
  func startReportingOnNodes() {
    JobFiles.startReporting(to: send)
    BusyWatch.observer = { node, message in
      self.send(.stage(.busy(RunStage.BusyNode(name: node, lastMessage: message))))
    }
  }
}

extension LogFlags {
  /// Tells the process whose job this is, if there is one.
  func pass(_ stage: RunStage) { if batch { Console().send(.stage(stage)) } }

  /// Calls `body`, which runs nodes, and tells when that begins and ends.
  func timing<Value>(_ body: () throws -> Value) rethrows -> Value {
    pass(.nodesStarted)
    defer { pass(.nodesEnded) }
    return try body()
  }
}
