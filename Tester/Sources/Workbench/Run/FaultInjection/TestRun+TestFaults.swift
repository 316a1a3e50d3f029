package import EddyHistory
import EddyTiming
import EddyWire

// The faults that a test causes with eddy-ctl. They combine with all other faults, so a node that the test holds down stays
// down when a random fault ends. They have no number and draw nothing, and the end of the nemesis does not end them.

extension TestRun {
  package var hasSimulatedDisks: Bool { diskProbe != nil }

  /// Starts a fault, unless it is active. It replaces those of the test that it excludes.
  package func beginTestFault(_ fault: FaultRecord) {
    var record = fault
    record.isByTest = true
    guard !activeRecords.contains(record) else { return }
    faults.admit(record, from: .test, at: now)
    applyFaults()
  }

  package func endTestFaults(where isEnding: (FaultRecord) -> Bool) {
    faults.end(at: now) { $0.source == .test && isEnding($0.record) }
    applyFaults()
  }

  /// Reads a fault in the notation of `--fault`, without times. Returns a record for each victim, or none if a name such
  /// as `leader` stands for no service at this time.
  package func readTestFault(_ text: String) throws(ScriptedFault.Refusal) -> [FaultRecord] {
    let scripted = try ScriptedFault(parsing: text, hasTimes: false)
    guard !scripted.isTriggered, scripted.release == nil, !scripted.fault.has(.precedesCall) else {
      throw ScriptedFault.Refusal("\"\(text)\" needs an event. Pass such a fault to --fault")
    }
    let nodes: [String] = options.nodes
    if let name = scripted.nodes.first(where: { !ScriptedFault.isName($0, among: nodes) }) {
      throw ScriptedFault.Refusal("no such service: \(name). Choose from \(nodes.enumerated(limit: 10))")
    }
    guard Set(scripted.nodes).count == scripted.nodes.count else {
      throw ScriptedFault.Refusal("\"\(text)\" lists a service twice")
    }
    let leader: String? = context.raft.leader.map { nodes[$0] }
    guard let record = scripted.record(among: nodes, leader: leader, seed: options.randomSeed),
      record.isEffective
    else { return [] }
    var records: [FaultRecord] = [record]
    if record.fault.hitsNodes, !record.isLimitedToLinks {
      records = record.victims.map { FaultRecord(record.fault, victims: [$0]) }
    }
    for index in records.indices { records[index].isByTest = true }
    return records
  }
}
