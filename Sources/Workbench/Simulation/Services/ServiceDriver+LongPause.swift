import EddyHistory
import EddyRun
import EddyServices
import EddyTiming

// The pause of `--long-pause`, after which tokens and sessions have expired.

extension ServiceDriver {
  /// Pauses the services, so that their timers cost no CPU time. No test command is running, so none can time out.
  func beginLongPause(for length: Duration, at now: Instant) -> Bool {
    if now < run.endOfQuietPeriod {
      deadline = run.endOfQuietPeriod
      return false
    }
    // A pause would use up the grace period of a stop.
    let isRestarting = isAnyStarting || states.contains(where: \.isStopping)
    guard now >= deadline || !isRestarting else { return false }
    pendingPause = nil
    let victims: [String] = options.targets(of: .pause).filter { states[$0].isUp }.map { services[$0].name }
    guard !victims.isEmpty else { return true }
    // A rerun that omits the pause keeps its commands, or the pause would be blamed for whatever they find.
    guard run.beginLongPause(of: victims) else { return resumeDrivers(at: now) }
    return enter(.paused, for: length)
  }

  func endLongPause(at now: Instant) -> Bool {
    guard now >= deadline else { return false }
    run.endLongPause()
    return resumeDrivers(at: now)
  }

  private func resumeDrivers(at now: Instant) -> Bool {
    schedule?.begin(at: now, nextFault: nil)
    return enter(.driving, for: options.timeLimit / 4)
  }
}
