import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyText
import EddyTiming
import EddyTraffic

/// Chooses the faults for a suite, and puts those first that are the most likely to find a bug.
struct SuiteFaultList {
  /// What a fault can find, the most promising first.
  private enum Prospect: Int {
    case first, earlyAnswer, swallowedError, doubleRetry, givingUp, lostWork, durability, other, onlyRecovery
  }

  private struct Candidate {
    var fault: SuiteFault
    /// Equal for the same fault at the same write for the same endpoint.
    let kind: String
    /// Whether most endpoints send its call, as with a login or an audit log.
    let isShared: Bool
    let visibility: Int
    var prospect: Prospect
    var repetition = 0
    /// The number of earlier candidates with its endpoint and prospect.
    var round = 0
  }

  private(set) var faults: [SuiteFault] = []
  private let span: Range<Int>
  private let calls: [SuiteCall]
  private var killable: Set<String> = []
  private var sparedFromNetwork: Set<String> = []

  init(_ run: SuiteRun, _ pass: SuiteRun.Pass, services: [ServiceDefinition]) {
    calls = pass.calls
    span = pass.span
    let jobs: Set<String> = services.setupJobs
    let inner: [SuiteCall] = run.inner.filter { !jobs.contains($0.caller) }
    // An application that runs inside the suite has dependencies too.
    let uses: [SuiteCall] = inner + pass.calls.filter(\.isToDatabase)
    // A partition has no effect on a service that is only called at other times, such as during the setup.
    let start: Int = pass.command.start.nanoseconds
    let outage: Range<Int> = start..<start + SuiteScene.outageTime.nanoseconds
    let crossing: [SuiteCall] = inner.filter { (call: SuiteCall) -> Bool in
      call.writes.contains { outage.contains($0.time) }
    }
    for service in services where service.name != run.client {
      let name: String = service.name
      let isDatabase: Bool = uses.contains { $0.callee == name && $0.wire == .postgreSQL }
      // A mock or a cache may forget everything. The image of Redis gives even a cache an anonymous volume.
      let hasVolume: Bool = service.volumes.contains { isDatabase || !$0.contains("@") }
      let isCaller: Bool = inner.contains { $0.caller == name }
      let canKill: Bool = (hasVolume || isCaller) && !service.sparedFrom.contains(.kill)
      if canKill { killable.insert(name) }
      if service.sparedFrom.contains(.network) { sparedFromNetwork.insert(name) }
      if canKill, let use = uses.first(where: { $0.callee == name }) {
        faults.append(SuiteFault(outageOf: name, isPartition: false, link: use.link))
      } else if let use = crossing.first(where: { $0.callee == name }), !service.sparedFrom.contains(.network)
      {
        faults.append(SuiteFault(outageOf: name, isPartition: true, link: use.link))
      }
    }
    faults += Self.ordered(candidates(at: SuiteTarget.all(in: run, pass))).map(\.fault)
  }

  /// The labels of the suite's calls, in which the many names below a collection are IDs too.
  private var endpoints: [String] {
    let paths: [[Substring]] = calls.map { $0.label.split(separator: "/", omittingEmptySubsequences: false) }
    var members: [Substring: Set<Substring>] = [:]
    for path in paths {
      for (parent, name) in zip(path, path.dropFirst()) where parent.hasSuffix("s") {
        members[parent, default: []].insert(name)
      }
    }
    return paths.map { (path: [Substring]) -> String in
      var masked: [Substring] = path
      for index in path.indices.dropFirst() where members[path[index - 1], default: []].count > 8 {
        masked[index] = ":id"
      }
      return masked.joined(separator: "/")
    }
  }

  /// By ``SuiteCall/work``: the endpoints that cause a call, if those are many and more than half of all.
  private func sharedWork(in targets: [SuiteTarget], endpoints: [String]) -> [String: [String]] {
    var senders: [String: [String]] = [:]
    for target in targets where !target.isAnswer {
      if let owner = target.owner { senders[target.call.work, default: []].append(endpoints[owner]) }
    }
    let least: Int = max(4, Set(endpoints).count / 2 + 1)
    return senders.mapValues { $0.uniqued() }.filter { $0.value.count >= least }
  }

  private func candidates(at targets: [SuiteTarget]) -> [Candidate] {
    let endpoints: [String] = self.endpoints
    let shared: [String: [String]] = sharedWork(in: targets, endpoints: endpoints)
    var deferredWork: [Int: SuiteCall] = [:]
    var firstChanges: [Int: Int] = [:]
    for target in targets.reversed() where !target.isAnswer && target.call.effect == .change {
      guard let owner = target.owner else { continue }
      if target.isDeferred {
        deferredWork[owner] = target.call
      } else {
        firstChanges[owner] = target.call.start
      }
    }
    var counts: [String: Int] = [:]
    var found: [Candidate] = []
    for target in targets {
      let call: SuiteCall = target.call
      let owner: Int = target.owner ?? -1
      let endpoint: String = owner < 0 ? "" : endpoints[owner]
      let what: String =
        target.isAnswer ? call.link : "\(call.kind) \(call.subject) \(target.write.isRequest)"
      // Two SETs for one request are two kinds, but a loop is not a hundred. Opaque writes differ only in this number.
      let ordinal: Int = min(counts.next("\(owner) \(what)"), call.wire == .opaque ? 7 : 2)
      var place: String = "\(endpoint) \(what) \(ordinal)"
      if target.isBackground || call.effect == .setup {
        place = "\(call.link) \(target.isBackground)"
        guard target.write.isRequest, counts.next(place) == 0 else { continue }
      }
      // Beyond its first two endpoints, a shared call repeats one kind.
      let senders: [String]? = target.isAnswer ? nil : shared[call.work]
      let origin: String =
        senders.map { "\($0.first == endpoint) \(call.work) \(target.write.isRequest) \(ordinal)" } ?? place
      let later: SuiteCall? = target.isAnswer ? deferredWork[owner] : nil
      let isSaved: Bool = later == nil && firstChanges[owner] != nil
      for (kind, prospect) in prospects(of: target, isSaved: isSaved) {
        var fault = SuiteFault(kind, at: target, in: span)
        let isAllowed: Bool =
          kind == .cut(.reset)
          ? sparedFromNetwork.isDisjoint(with: [call.caller, call.callee]) : killable.contains(fault.service)
        guard isAllowed else { continue }
        fault.endpoint = endpoint
        if !target.isAnswer, !endpoint.isEmpty { fault.call += " for \(endpoint)" }
        if kind == .cut(.reset), call.effect == .change, owner >= 0, !target.isDeferred {
          let site = Scout.Site(endpoint: calls[owner].label, action: call.action, ordinal: ordinal)
          fault.probe = Scout.Probe(site: site, place: place, status: calls[owner].status)
          fault.isAtRollback = calls[owner].isRejected && call.start > firstChanges[owner] ?? .max
        }
        if target.isAnswer {
          fault.call = "\(call.link) \(endpoint)"
          // A crash before deferred work loses the same as a fault in that work, so it is the same finding.
          fault.link = later?.link ?? call.link
          fault.subject = later?.mainCall ?? (call.wire == .http ? endpoint : call.mainCall)
        }
        let chance: Prospect = target.visibility < 0 && prospect != .onlyRecovery ? .other : prospect
        found.append(
          Candidate(
            fault: fault, kind: "\(origin) \(kind)", isShared: senders != nil, visibility: target.visibility,
            prospect: chance))
      }
    }
    return found
  }

  /// - Parameter isSaved: Whether other services had all changes of the suite's call before it was answered.
  private func prospects(of target: SuiteTarget, isSaved: Bool) -> [(SuiteFault.Kind, Prospect)] {
    if target.isAnswer { return [(.killSender, isSaved ? .durability : .earlyAnswer)] }
    if target.isBackground || target.call.effect == .setup { return [(.cut(.reset), .onlyRecovery)] }
    if let owner = target.owner, calls[owner].effect == .read {
      return [(.cut(.reset), target.call.effect == .change ? .lostWork : .onlyRecovery)]
    }
    let crash: Prospect = target.isDeferred ? .givingUp : .other
    switch (target.call.effect, target.write.isRequest) {
    case (.change, true):
      return [(.cut(.reset), .swallowedError), (.killReceiver, .givingUp), (.killSender, crash)]
    case (.change, false): return [(.cut(.reset), .doubleRetry), (.killSender, .durability)]
    case (_, true): return [(.cut(.reset), .lostWork), (.killReceiver, .other), (.killSender, crash)]
    case (_, false): return [(.cut(.reset), .onlyRecovery), (.killSender, .onlyRecovery)]
    }
  }

  private static func ordered(_ candidates: [Candidate]) -> [Candidate] {
    var all: [Candidate] = candidates.sorted {
      $0.prospect == $1.prospect ? $0.visibility > $1.visibility : $0.prospect.rawValue < $1.prospect.rawValue
    }
    var counts: [String: Int] = [:]
    for (index, candidate) in all.enumerated() {
      all[index].repetition = counts.next("kind \(candidate.kind)")
      all[index].fault.isRepetition = all[index].repetition > 0
      guard all[index].repetition == 0 else { continue }
      let fault: SuiteFault = candidate.fault
      let prospect: Prospect = candidate.prospect
      let turn: Int = counts.next(candidate.isShared ? "shared" : "endpoint \(fault.endpoint)")
      // Endpoints share their code for retries, so each fault is tried early on each link.
      let isNewOnLink: Bool = counts.next("link \(fault.link) \(fault.kind) \(prospect)") == 0
      if prospect.rawValue < Prospect.other.rawValue, turn == 0 || isNewOnLink {
        all[index].prospect = .first
        all[index].round = min(turn, 1)
      } else {
        all[index].round = counts.next("round \(fault.endpoint) \(prospect)")
      }
    }
    func rank(_ candidate: Candidate) -> (Int, Int, Int) {
      (candidate.repetition, candidate.prospect.rawValue, candidate.round)
    }
    return all.sorted { rank($0) < rank($1) }
  }
}

extension [String: Int] {
  /// Counts an occurrence of the key, and returns the number of earlier ones.
  mutating func next(_ key: String) -> Int {
    let earlier: Int = self[key] ?? 0
    self[key] = earlier + 1
    return earlier
  }
}
