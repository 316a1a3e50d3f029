import EddyHistory
package import EddyRaftLab

/// A step of the Raft lab, and what it is worth.
package struct GradedStep {
  package var name: String
  package var lab: RaftStep
  package var points: Double
  /// The points for the schedules that test speed or size; nil if these schedules count for ``points``.
  package var limitPoints: Double?
  /// In milliseconds.
  package var electionTimeout: Int
  package var addedFlags: [String]
  /// The seeds of each schedule.
  package var seeds: [[UInt64]] = []
  /// For each schedule, the seeds that run only while a required situation has not occurred.
  package var spareSeeds: [[UInt64]] = []

  package init(
    name: String, lab: RaftStep, points: Double, limitPoints: Double?, electionTimeout: Int,
    addedFlags: [String]
  ) {
    self.name = name
    self.lab = lab
    self.points = points
    self.limitPoints = limitPoints
    self.electionTimeout = electionTimeout
    self.addedFlags = addedFlags
  }

  package func flags(of schedule: RaftSchedule) -> [String] {
    schedule.arguments(electionTimeout: electionTimeout) + addedFlags
  }

  package var digestWords: [String] {
    [name, "\(points)", limitPoints?.shortest ?? "", "\(seeds)"] + lab.schedules.flatMap(flags)
  }
}
