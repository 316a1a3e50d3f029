package import EddyHistory
import EddyTiming

extension TestRun {
  /// What has happened to the nodes' disks, on the driver's clock.
  package var disks: DiskRecord {
    get { context.disks }
    _modify { yield &context.disks }
  }

  /// Keeps an event of a disk for the explanation and the HTML report. It does not change the course of the run.
  package func record(_ event: DiskEvent) {
    if case .full = event.kind { faults.credit(.full, on: event.node, at: event.time) }
    // The history gives all faults of the setup one time, and an explanation finds their losses by it.
    let isUntimed: Bool = (phase == .initializing || phase == .setup) && timeOfOperations == .zero
    context.disks.append(isUntimed ? event.moved { _ in origin } : event)
  }
}
