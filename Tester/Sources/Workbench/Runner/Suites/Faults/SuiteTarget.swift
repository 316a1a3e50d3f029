import EddyHistory
import EddyTiming
import EddyTraffic

/// A write of a service in the baseline's test pass, at which a fault can be injected.
struct SuiteTarget {
  let call: SuiteCall
  let write: SuiteCall.Write
  /// Whether it is the end of an answer to the suite.
  let isAnswer: Bool
  /// Whether it also happens while the services are idle.
  var isBackground = false
  /// The index of the suite's call that has probably caused it.
  var owner: Int?
  /// Whether that call does not wait for it, as for the work of a worker.
  var isDeferred = false
  /// Higher if the suite is more likely to notice its loss; negative if it has changed nothing.
  var visibility = 0

  /// All targets, in the order of time.
  static func all(in run: SuiteRun, _ pass: SuiteRun.Pass) -> [SuiteTarget] {
    let background: Set<String> = Set(run.idle.map(\.work))
    let span: Range<Int> = pass.span
    var targets: [SuiteTarget] = []
    for call in run.inner where call.callee != run.client {
      let isBackground: Bool = background.contains(call.work)
      for write in call.writes where span.contains(write.time) && write.time > span.lowerBound {
        targets.append(SuiteTarget(call: call, write: write, isAnswer: false, isBackground: isBackground))
      }
    }
    for (index, call) in pass.calls.enumerated() where call.effect == .change {
      guard let write = call.writes.last, !write.isRequest, span.contains(write.time) else { continue }
      targets.append(SuiteTarget(call: call, write: write, isAnswer: true, owner: index))
    }
    targets.sort { $0.write.messages[0] < $1.write.messages[0] }
    assignOwners(&targets, pass.calls)
    assignVisibilities(&targets, pass.calls)
    return targets
  }

  private static func assignOwners(_ targets: inout [SuiteTarget], _ calls: [SuiteCall]) {
    var servers: Set<String> = Set(calls.map(\.callee))
    var open: [Int] = []
    var next = 0
    var lastChange: Int?
    for (index, target) in targets.enumerated() where !target.isAnswer && !target.isBackground {
      let time: Int = target.write.time
      while next < calls.count, calls[next].start < time {
        open.append(next)
        if calls[next].effect == .change { lastChange = next }
        next += 1
      }
      open.removeAll { (calls[$0].writes.last?.time ?? .min) < time }
      // Nobody calls a worker, so it does not work for the call that happens to be open.
      let isDeferred: Bool = open.isEmpty || !servers.contains(target.call.caller)
      let current: Int? = open.last(where: { calls[$0].effect == .change }) ?? open.last
      if !isDeferred { servers.insert(target.call.callee) }
      targets[index].isDeferred = isDeferred
      targets[index].owner = isDeferred ? lastChange : current
    }
  }

  /// Many calls only prepare a test or clean up, and nothing checks what they did.
  private static func assignVisibilities(_ targets: inout [SuiteTarget], _ calls: [SuiteCall]) {
    var nextReaders: [[String]: Int] = [:]
    for (index, target) in targets.enumerated().reversed() {
      guard let owner = target.owner else { continue }
      let place: [String] = [target.call.callee, target.call.resource]
      if calls[owner].effect == .read { nextReaders[place] = owner }
      let following: ArraySlice<SuiteCall> = calls.dropFirst(owner + 1).prefix(4)
      let collection: Substring? = calls[owner].resource.split(separator: "/").first
      var points = 0
      if let read = following.firstIndex(where: { $0.effect == .read }) {
        points += 5 - (read - owner)
        if calls[read].resource.split(separator: "/").first == collection { points += 1 }
      }
      if let reader = nextReaders[place], reader > owner { points += max(1, 12 - 2 * (reader - owner)) }
      // Such as the deletion of a key that was not cached.
      let isVoid: Bool =
        target.call.status.hasSuffix(" 0") || (target.call.label == "DEL" && target.call.status == ":0")
      targets[index].visibility = isVoid || calls[owner].isRejected ? -1 : points
    }
  }
}
