import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// The evidence that a new container has caused a failure: what it changed, and a rerun that keeps the old one.

extension ServiceDriver {
  /// Whether a fault only restarts a service. The test's own faults keep their effect.
  func keepsContainer(of node: Int, in fault: Fault) -> Bool {
    guard options.keepsContainers else { return false }
    let name: String = services[node].name
    return !run.activeRecords.contains { $0.isByTest && $0.fault == fault && $0.victims.contains(name) }
  }

  func planContainer(of node: Int, for fault: Fault, version: Int? = nil, atNewAddress: Bool = false) {
    if keepsContainer(of: node, in: fault) {
      keptContainers.insert(node)
    } else {
      send(.replace(version: version, atNewAddress: atNewAddress), to: node)
    }
  }

  func noteNewContainer(_ reported: NewContainer) {
    var container: NewContainer = reported
    let node: Int = container.node
    container.followers = test.composition.followers(of: [node])
    if let names = services[node].previous?.names,
      rollout.changes.last(where: { $0.node == node })?.time == now
    {
      let version: Int = states[node].version
      container.versions = (from: names[1 - version], to: names[version])
      for other in states.indices where states[other].isUp && states[other].version != version {
        guard let name = services[other].previous?.names[1 - version] else { continue }
        container.otherVersions.append((node: other, version: name))
      }
    }
    run.testRecord.newContainers.append(container)
  }

  func noteUse(ofVacantAddress address: String, by node: Int) {
    guard let index = run.testRecord.newContainers.lastIndex(where: { $0.oldAddress == address }) else {
      return
    }
    run.testRecord.newContainers[index].staleCallers[node] = now
  }
}
