import EddyRun
import EddyServices
import EddyTiming

/// How far the upgrade of a project has come.
struct RolloutState {
  let plan: RolloutPlan
  /// The replicas that Eddy upgrades by itself.
  let automatic: [Int]
  /// The number of steps that the seed has drawn.
  let stepCount: Int
  var pending: [RolloutPlan.Step]
  /// The step in progress.
  var current: (node: Int, deployment: Deployment)?
  /// When the pause before the next step began.
  var lastStepEnd = Instant.zero
  /// The load continues at least until this instant, so that it meets the last version.
  var endOfLoad = Instant.zero
  /// Whether a step was still waiting long after the faults had ended.
  var isStuck = false
  /// Whether the test has called `eddy-ctl upgrade` or `rollback`, which ends the automatic steps.
  var isLedByTest = false
  /// The replicas whose new version has started while the test could use it.
  var tested: Set<Int> = []
  /// The services that have exited for good since their version last changed.
  var finished: Set<Int> = []
  /// Each start in another version.
  var changes: [(node: Int, isUpgrade: Bool, time: Instant)] = []

  init(_ composition: Composition, _ options: TestOptions) {
    let services: [ServiceDefinition] = composition.services
    let replicas: [Int] = services.indices.filter {
      services[$0].previous?.isManual == false && !composition.onDemand.contains($0)
    }
    let order = RolloutPlan(services)
    let steps = order.draw(for: replicas, seed: options.seed, timeLimit: options.timeLimit)
    plan = order
    automatic = replicas
    stepCount = steps.count
    pending = steps
  }

  mutating func noteStart(of node: Int, isUpgrade: Bool, at now: Instant) {
    changes.append((node: node, isUpgrade: isUpgrade, time: now))
    finished.remove(node)
    if isUpgrade, isLedByTest || current?.node == node { tested.insert(node) }
  }

  mutating func giveUp() {
    isStuck = true
    cancelSteps()
  }

  /// A replica that is being replaced still starts in its other version.
  mutating func cancelSteps() {
    pending = []
    current = nil
  }
}
