import EddyCheckers
import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

/// Which services have to be healthy, given how they started and what the test has stopped.
final class ProjectHealth: ProjectPart {
  unowned let project: RunningProject
  /// How the health checks failed during startup, of the services that no other service had to wait for.
  private var unhealthyAtStart: [Int: (text: String, cause: String)] = [:]

  init(_ project: RunningProject) { self.project = project }

  /// A service need not be healthy while the test keeps it or one of its dependencies stopped.
  var liveServices: [Int] {
    let live: [Int] = services.indices.filter(project.mustWork)
    let held = Set(
      services.indices.filter { states[$0].isHeldByTest && !services.setupJobs.contains(services[$0].name) })
    return held.isEmpty
      ? live : live.filter { held.isDisjoint(with: test.composition.withDependencies([$0])) }
  }

  var checkedServices: [Int] {
    liveServices.filter {
      states[$0].hasHealthCheck && (unhealthyAtStart[$0] == nil || states[$0].health.hasEverPassed)
    }
  }

  func healthFailure(of service: Int) -> String {
    let retries: Int = states[service].service.healthCheck?.retries ?? 1
    let last: String = states[service].health.lastResult.summary
    return "health check failed \(retries.counted("time")) in a row. The last check \(last)."
  }

  /// As in Docker Compose, an unhealthy service only stops the services that require it to be healthy.
  func noteUnhealthyServices() {
    for service in services.indices where unhealthyAtStart[service] == nil {
      guard states[service].health.isHealthy(since: .zero) == false else { continue }
      unhealthyAtStart[service] = (healthFailure(of: service), states[service].health.lastResult.kind)
    }
  }

  /// The services that were unhealthy at startup may only be slow.
  func keepCheckingUnhealthyServices() {
    for service in unhealthyAtStart.keys.sorted() {
      project.send(.checkHealth(.healthy, since: now), to: service)
    }
  }

  func warnOfUnhealthyStarts() {
    for (service, failure) in unhealthyAtStart.sorted(by: { $0.key < $1.key }) {
      let name = services[service].name
      let cause = failure.cause
      let sentence =
        "\(name) was unhealthy at startup: its \(failure.text) No service requires it to be healthy, so the test went on."
      guard !states[service].health.hasEverPassed else {
        let text = "\(sentence) To make the test wait for \(name), raise its start_period."
        run.warn(.warning(.unhealthyStart, text, about: name, cause))
        continue
      }
      let gap =
        "\(sentence) It was still not healthy at the end. Raise its start_period, fix the health check, or turn it off with healthcheck: {disable: true}."
      let uses: [ServiceDefinition.Dependency] = services.flatMap(\.dependencies).filter {
        $0.service == name
      }
      let isOptional: Bool = !uses.isEmpty && !uses.contains(where: \.isRequired) && !project.checksOnlyHealth
      run.addGap(.service, name, need: isOptional ? .optional : .everyRun, gap, cause: cause)
    }
  }
}
