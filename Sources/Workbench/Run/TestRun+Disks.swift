package import EddyHistory

extension TestRun {
  /// What has happened to the nodes' disks, on the driver's clock.
  package var disks: DiskRecord {
    get { context.disks }
    _modify { yield &context.disks }
  }

  /// Keeps an event of a disk for the account and the page. It does not change the course of the run.
  package func record(_ event: DiskEvent) { context.disks.append(event) }
}
