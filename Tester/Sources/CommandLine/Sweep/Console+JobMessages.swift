import EddySweeps
import EddyVirtualProcesses

extension Console {
  /// Makes this job report the nodes that take its time.
  func startReportingOnNodes() {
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
