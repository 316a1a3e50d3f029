import EddyHistory
import EddyTiming
import EddyWire

// Random faults that wait for a moment at which they can do harm.

// MARK: - Power losses

extension FaultInjector {
  /// Starts or ends the current fault of a schedule's series, or lets it wait for a sync.
  mutating func follow(_ draw: PowerLossSeries.Draw, of index: Int, at now: Instant) {
    guard !schedules[index].isOn, table.remaining > 0 else {
      guard let next = schedules[index].planned?.series.next() else { return }
      schedules[index].planned?.draw = next
      return stopUnlessLast(index, nextStart: next.start, at: now)
    }
    let record: FaultRecord
    switch draw.subject {
    case .partition(let partition): record = partition
    case .loss(let aim):
      let latest = latestStart(from: draw.start, to: draw.end, index)
      if let look = aim.nextLook(
        at: now, since: draw.start, latest: latest, disks, target: cluster.aim(of: .powerLoss))
      {
        schedules[index].next = look
        return
      }
      let victims = aim.victims(disks, target: cluster.aim(of: .powerLoss))
      record = FaultRecord(.powerLoss, victims: victims.map { cluster.nodes[$0] })
    }
    schedules[index].next = draw.end
    propose(record, of: index, at: now)
  }

  /// The time until which a fault may wait: half of its length, and not until anything else happens. So faults start in
  /// the same order whatever the disks do, and their numbers mean the same when some are left out.
  private func latestStart(from start: Instant, to finish: Instant, _ index: Int) -> Instant {
    var next: Instant = min(end, nextScripted ?? end, callFaults.nextWindow ?? end)
    for other in schedules.indices where other != index { next = min(next, schedules[other].next) }
    return min(start + (finish - start) / 2, Instant(nanoseconds: next.nanoseconds - 1))
  }
}

// MARK: - Stops of services

// An idle service has nothing to drain, so a random stop waits for work.
extension FaultInjector {
  /// The most packets that a stop waits for. A request on a new connection takes three.
  private static let mostPacketsBeforeStop = 16

  func isAimedStop(_ index: Int) -> Bool {
    cluster.profile.aimsStops && schedules[index].fault.has(.endsGracefully)
      && !schedules[index].isOn && table.remaining > 0
  }

  /// Draws a stop and lets it wait, or starts the stop that has waited.
  mutating func aimStop(of index: Int, at now: Instant) {
    if let waiting = schedules[index].waiting.take() {
      schedules[index].next = waiting.end
      return propose(waiting.record, of: index, at: now)
    }
    let record = cluster.draw(schedules[index].fault, &random)
    let packets = 1 + random.below(Self.mostPacketsBeforeStop)
    // It may wait for half of this time, and still lasts as long as another fault.
    let length: Duration = drawInterval() * 2
    let latest = latestStart(from: now, to: now + length, index)
    schedules[index].waiting = (record, packets, now + length)
    schedules[index].next = max(now, latest)
  }

  /// Counts a packet that a node has sent. Returns whether that makes a stop due.
  mutating func notePacket(from node: Int, at now: Instant) -> Bool {
    callFaults.lastPackets[node] = now
    var isDue = false
    for index in schedules.indices {
      guard let waiting = schedules[index].waiting, waiting.record.victims.contains(cluster.nodes[node])
      else { continue }
      schedules[index].waiting?.packets = waiting.packets - 1
      guard waiting.packets == 1 else { continue }
      schedules[index].next = now
      isDue = true
    }
    return isDue
  }
}
