import EddyRun
import EddyServices
import EddyTiming

/// A part or a course of a ``RunningProject``. It can read the project, and changes it through the owner of each state.
protocol ProjectPart {
  var project: RunningProject { get }
}

extension ProjectPart {
  var test: ServiceTest { project.test }
  var hosts: any ServiceHosts { project.hosts }
  var run: TestRun { project.run }
  var options: TestOptions { project.options }
  var now: Instant { project.now }
  var services: [ServiceDefinition] { project.services }
  var states: [ServiceLifecycle] { project.states }
}
