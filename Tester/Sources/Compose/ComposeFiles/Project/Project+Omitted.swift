import EddyText

// The flag `--without-service`.

extension Project {
  func isOmitted(_ name: String) -> Bool { omitted.contains(name) || omitted.contains("*") }

  /// The services that are not left out. Forgets the missing variables that only the others need.
  func remainingServices(in root: Value) throws -> [Service] {
    let names: [String] = services.map(\.name)
    if let name = omitted.first(where: { $0 != "*" && !names.contains($0) }) {
      throw Problem("--without-service: unknown service \(name.quoted). Services: \(names.listed)")
    }
    let declarations: [Value] = try root.entries().filter { $0.key != "services" && !$0.key.hasPrefix("x-") }
    // Variables are substituted before `extends` is resolved, so only now is it known who uses a text.
    variables.notes.problems.revise { (problem: Problem) -> Problem? in
      guard let text = problem.unsubstituted, !declarations.contains(where: { $0.hasPart(of: text) }) else {
        return problem
      }
      let users: [String] = services.filter { $0.value.hasPart(of: text) }.map(\.name)
      var problem: Problem = problem
      problem.services = users.filter { !isOmitted($0) }
      return problem.services.isEmpty && !users.isEmpty ? nil : problem
    }
    return services.filter { !isOmitted($0.name) }
  }

  /// Throws if a service in which the test runs is left out, and keeps errors from suggesting that.
  func require(_ names: [String]) throws {
    variables.notes.problems.neededServices = names
    if let name = names.first(where: isOmitted) {
      throw Problem("--without-service: cannot leave out \(name), because the test runs in it")
    }
  }
}

extension Value {
  /// Whether it contains a text with a variable, or a part into which merging has split that text.
  fileprivate func hasPart(of written: String) -> Bool {
    switch content {
    case .null: false
    case .text(let text): text.contains("${") && (written.contains(text) || text.contains(written))
    case .list(let values), .map(let values):
      values.contains { $0.hasPart(of: written) || $0.key.contains("${") && written.contains($0.key) }
    }
  }
}
