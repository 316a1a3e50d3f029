import EddyHistory
import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyTiming
import EddyVirtualDisk
import EddyVirtualKernel
import EddyWire

// What the run tells a node: input and faults.

extension TracedNode {
  func execute(_ command: NodeCommand, at now: Instant) {
    move(to: now)
    switch command.kind {
    case .order(.start): start()
    case .order(.kill): stop(losingPower: table.main != nil && setup.disks?.conditions.killsLosePower == true)
    case .order(.cutPower):
      if diskActivity.hasExposedConnections {
        kernel.warn(
          "\(name) lost power before it had written to a simulated disk, so only its connections were affected",
          about: "unused-disk \(name)")
      }
      kernel.net.losePower()
      power.cut()
      stop(losingPower: true)
    case .order(.terminate): terminate()
    case .order(.wipe): wipe()
    case .order(.recreate): break  // The driver sends a version and an endpoint instead.
    case .version(let index): planContainer { $0.version = index }
    case .wipeVolume: planContainer { $0.wipedVolumes.append(String(decoding: command.bytes, as: UTF8.self)) }
    case .order(.pause): pause()
    case .order(.resume): resume()
    case .line: deliver(line: command.bytes)
    case .segment:
      deliver(segment: isTimeStopped ? HeldSegment.endingKeepAlive(command.bytes) : command.bytes)
    case .cut(let cut): kernel.net.cutConnection(of: command.bytes, by: cut)
    case .exposeLoopback: kernel.net.exposesLoopback = true
    case .findSender: kernel.net.expect(segment: command.bytes)
    case .timeFlow(let flow):
      isTimeStopped = flow == .stopped
      if flow == .normal { scheduler.lag = .zero }
    case .clock(let clock): kernel.setMonotonicClock(clock)
    case .uptime(let uptime): setUptime(uptime)
    case .clockJumps(let largest):
      largestClockJump = largest
      if largest > .zero, !isClockJumpScheduled { scheduleClockJump() }
    case .vary(let step, let entropy):
      kernel.moveWallClock(by: step.nanoseconds, of: table.processes)
      addedEntropy = entropy
      for process in table.processes { process.random.mix(entropy) }
    case .processingDelay(let delay): processingDelay = delay
    case .hostFaults(let areAllowed):
      if areAllowed { disk?.beginFaults(hasRunSetup: setup.crashesCommand) } else { disk?.endFaults() }
      table.delays?.allowLongDelays(areAllowed, at: scheduler.now)
    case .tcpFault(let fate, let share, let seed):
      var message = IPCMessage(command.bytes)
      kernel.net.faults.spared[fate] = Set(message.takeList { $0.take(Int.self) })
      kernel.net.faults.chancesByPeer[fate] = message.takeList { $0.take(Double.self) }
      setTCPFault(fate, share: share, seed: seed)
    case .slowDNS(let isSlow): kernel.net.nameServer.isUpstreamDown = isSlow
    case .startSide(let purpose):
      var message = IPCMessage(command.bytes)
      exec(SideProgram(purpose, message.takeList { $0.takeText() }))
    case .killSide(let purpose): kill(purpose)
    case .reply(let id, let code):
      var message = IPCMessage(command.bytes)
      let (text, errors) = (message.takeBytes(), message.takeBytes())
      kernel.finishControl(id, exitCode: code, output: text, errors: errors, among: table.processes)
    case .signal(let signal): send(signal: signal)
    case .callTraps:
      var message = IPCMessage(command.bytes)
      handler.points.setTraps(message.takeList { $0.takeTrap() })
    case .outcome(.fail, let id): disk?.failNextCall(of: id)
    case .outcome(.fillDisk(let end), _): disk?.fill(until: end)
    case .outcome(.stall(let end), let id):
      for thread in table.processes.flatMap(\.threads) where thread.id == id { thread.stallEnd = end }
    case .restore(let state, let earlier):
      guard let blobs = setup.blobs else { preconditionFailure("only a saved state can be restored") }
      disk?.restore(state, from: blobs, with: handler.fileTimes)
      // Otherwise the recovery would draw the random numbers of the first start again, and so its file names.
      random = SeededGenerator(seed: ~random.next())
      output.lastCommandOutput = earlier == 0 ? [] : blobs.bytes(of: earlier)
    case .inspect: inspect(after: nil)
    }
  }

  /// Carries out the inspection of the run's breakpoint.
  ///
  /// - Parameter cause: The thread of any node that has hit the breakpoint, and its signal.
  func inspect(after cause: (thread: VirtualThread, signal: Int32)?) {
    guard let inspection = setup.breakpoint?.inspection else { return }
    let result = Inspector(node: self, inspection: inspection, cause: cause).run()
    halt()
    report(NodeEvent(.inspected(exitCode: result.exitCode), result.problem ?? ""))
  }

  func handle(_ event: Event) {
    switch event {
    case .line(let line, let recipient): if recipient == incarnation { receive(line: line) }
    case .segment(let bytes): receive(segment: bytes)
    case .clockJump:
      let largest = largestClockJump.nanoseconds
      isClockJumpScheduled = false
      guard largest > 0 else { return }
      kernel.moveWallClock(by: random.below(2 * largest + 1) - largest, of: table.processes)
      if !table.processes.isEmpty { report(NodeEvent(.clockJumped)) }
      scheduleClockJump()
    }
  }

  private func planContainer(_ edit: (inout ContainerChange) -> Void) {
    var change = nextContainer ?? ContainerChange()
    edit(&change)
    nextContainer = change
  }

  private func wipe() {
    stop(losingPower: false)
    guard let services = setup.services?.all else {
      disk?.wipe()
      return
    }
    let declared: [String] = services[number].disposableVolumes
    let names: [String] = declared.isEmpty ? services.ownVolumes(of: number) : declared
    planContainer { $0.wipedVolumes += names }
  }

  private func pause() {
    scheduler.pause()
    wasPausedAfterDiskError = hasRecentDiskError
    for process in table.processes { kernel.interruptByStop(process) }
  }

  private func resume() {
    guard scheduler.isPaused else { return }
    if wasPausedAfterDiskError { disk?.lastError = now }
    scheduler.unpause()
  }

  private func setTCPFault(_ fate: MessageFate, share: Double, seed: UInt64) {
    let net = kernel.net
    // A fault makes the same choices in a rerun that omits earlier faults.
    net.faults.reseed(seed ^ UInt64(truncatingIfNeeded: now.nanoseconds))
    net.faults.chances[fate] = share > 0 || net.faults.chancesByPeer[fate] != [] ? share : nil
    net.faults.didHit = { [report] in report(NodeEvent(.tcpFault($0, peer: $1))) }
    net.faults.didDiscard = { [report] in report(NodeEvent(.discarded(to: $1), bytes: $0)) }
  }

  /// On average, the wall clock jumps every four seconds.
  private func scheduleClockJump() {
    isClockJumpScheduled = true
    events.insert(.clockJump, at: now + .nanoseconds(1 + Int(random.unit() * 8e9)))
  }
}

// MARK: - Input

extension TracedNode {
  private func deliver(line: [UInt8]) {
    guard processingDelay > .zero else { return receive(line: line) }
    events.insert(.line(line, incarnation: incarnation), at: now + randomDelay())
  }

  /// A slow node delays segments, in order, if they carry its load. A workload's requests are lines, and are delayed already.
  private func deliver(segment: [UInt8]) {
    guard processingDelay > .zero, setup.stdout != .messages else { return receive(segment: segment) }
    lastSegmentTime = max(lastSegmentTime, now + randomDelay())
    events.insert(.segment(segment), at: lastSegmentTime)
  }

  private func randomDelay() -> Duration {
    .nanoseconds(Int(random.unit() * Double(processingDelay.nanoseconds)))
  }

  private func receive(segment: [UInt8]) {
    kernel.net.receive(segment)
    wakeUps.checkDescriptors()
  }

  private func receive(line: [UInt8]) {
    guard let streams = output.streams else { return }
    streams.send(line)
    if streams.isInputClosed, setup.stdout == .messages {
      return fail(.closed(stream: "standard input"), exit: nil)
    }
    wakeUps.checkDescriptors()
  }
}
