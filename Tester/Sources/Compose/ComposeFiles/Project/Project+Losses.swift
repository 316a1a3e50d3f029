import EddyServices
import EddyText

// The list `may_lose` of `x-eddy`.

extension Project {
  /// The groups whose services all run. The test commands must be known.
  func lossGroups(in composition: Composition, until: String?) throws -> [LossGroup] {
    var groups: [LossGroup] = []
    var seen: Set<String> = []
    for entry in try losses?.items() ?? [] {
      guard entry.isMap else { throw entry.mismatch("a map like {any: 1, of: [db1, db2, db3]}") }
      try entry.allow(["any", "of"])
      let written: Value = try entry.required("any").named("\"any\" in may_lose")
      guard let count = try? written.count(), count > 0 else { throw written.mismatch("a positive integer") }
      var members: [String] = []
      var absent: [String] = []
      for item in try entry.required("of").named("\"of\" in may_lose").oneOrMore() {
        let replicas: [Int] = try nodes(of: item, in: composition)
        if replicas.isEmpty { absent.append(try item.text()) }
        for node in replicas {
          let name: String = composition.services[node].name
          guard seen.insert(name).inserted else { throw item.problem("may_lose lists \(name) twice") }
          try checkLoss(of: node, at: item, in: composition, until: until)
          members.append(name)
        }
      }
      if !absent.isEmpty {
        // The project has already lost those.
        variables.notes.warn(
          "\(entry.place): ignored this entry of may_lose, because the test starts without \(absent.listed).")
      } else if count > members.count {
        throw written.problem("may_lose: cannot lose \(count) of \(members.count.counted("service"))")
      } else {
        groups.append(LossGroup(any: count, of: members))
      }
    }
    if composition.suite != nil, !groups.isEmpty {
      variables.notes.add(
        "--suite heals its faults. To test may_lose, use --run with --swarm.", as: .testArrangement)
    }
    return groups
  }

  /// The replicas of a service, or one replica; none if the service does not start with the project.
  private func nodes(of item: Value, in composition: Composition) throws -> [Int] {
    let name: String = try item.text()
    let replica: [Int]? = composition.services.firstIndex { $0.name == name }.map { [$0] }
    guard let nodes = composition.groups.first(where: { $0.name == name })?.nodes ?? replica else {
      if isOmitted(name) { return [] }
      let advice: String = Spelling.advice(for: name, among: services.map(\.name))
      throw item.problem("may_lose: unknown service \(name.quoted)\(advice)")
    }
    return nodes.filter { !composition.onDemand.contains($0) }
  }

  private func checkLoss(of node: Int, at item: Value, in composition: Composition, until: String?) throws {
    let name: String = composition.services[node].name
    let runsTest: Bool = composition.templates.flatMap(\.commands).contains { $0.service == node }
    if name == until || runsTest && composition.suite == nil {
      throw item.problem("may_lose: cannot lose \(name), because the test runs in it")
    }
    if composition.services.setupJobs.contains(name) {
      throw item.problem(
        "may_lose: cannot lose \(name), because it is a setup job, which exits before the test")
    }
    if composition.services[node].sparedFrom.isSuperset(of: [.kill, .network]), !runsTest {
      variables.notes.warn(
        "\(item.place): may_lose has no effect on \(name), which is exempt from kills and network faults.")
    }
  }
}
