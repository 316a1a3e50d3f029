import EddyNode
import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct ProcessTests {
  private let fixture = Fixture()

  private func addChild(_ id: Int32, inner: Int32) -> VirtualProcess {
    fixture.kernel.addChild(id: id, innerID: inner, createdBy: fixture.main, isVFork: false)
  }

  @Test func aParentWaitsForItsChild() {
    expectEqual(
      fixture.call(.wait4, UInt64(bitPattern: -1)), .passThrough, "the kernel reports that there is none")
    let child = addChild(200, inner: 3)
    let doesNotWait: UInt64 = 1
    expectEqual(fixture.call(.wait4, UInt64(bitPattern: -1), 0, doesNotWait), .passThrough)
    expectEqual(fixture.call(.wait4, UInt64(bitPattern: -1)), .block)
    fixture.kernel.processExited(child)
    expectEqual(fixture.takeWoken().map(\.resumption), [.decide])
    expectEqual(fixture.again(), .passThrough)
    expectEqual(fixture.call(.wait4, 3), .passThrough, "it has been waited for")
  }

  @Test func aParentMayWaitForOneOfItsChildren() {
    let (first, second) = (addChild(200, inner: 3), addChild(201, inner: 4))
    expectEqual(fixture.call(.wait4, 4), .block)
    fixture.kernel.processExited(first)
    expectEqual(fixture.again(), .block)
    fixture.kernel.processExited(second)
    expectEqual(fixture.again(), .passThrough)
    let byID: UInt64 = 1
    let ended: UInt64 = 4
    expectEqual(fixture.call(.waitid, byID, 3, 0x2000, ended), .passThrough)
  }

  @Test func aChildHasRandomNumbersOfItsOwn() {
    let child = addChild(200, inner: 3)
    var (own, childs) = (fixture.process.random.generator, child.random.generator)
    expectNotEqual(own.next(), childs.next())
  }

  @Test func aChildsFutexesAreItsOwn() {
    let child = addChild(200, inner: 3)
    fixture.set(UInt32(0), at: 0x2000)
    expectEqual(fixture.call(.futex, 0x2000, 0, 0), .block)
    expectEqual(fixture.call(.futex, 0x2000, 1, 9, by: child.threads[0]), .emulate(0))
    let sharing = fixture.kernel.addChild(id: 201, innerID: 4, createdBy: fixture.main, isVFork: true)
    expectEqual(fixture.call(.futex, 0x2000, 1, 9, by: sharing.threads[0]), .emulate(1))
  }

  @Test func anotherProgramForgetsTimersAndThreads() {
    let other = fixture.addThread(7)
    expectEqual(fixture.call(.timer_create, 1, 0, 0x3000), .emulate(0))
    fixture.setTime(0, 0, at: 0x4000)
    fixture.setTime(0, 5_000_000, at: 0x4010)
    expectEqual(fixture.call(.timer_settime, 0, 0, 0x4000), .emulate(0))
    let first = fixture.kernel.executed(fixture.process, by: other)
    // The one that goes on has the first one's id.
    expectEqual(first.id, fixture.process.id)
    expectEqual(fixture.process.threads.map(\.id), [first.id])
    expectEqual(fixture.kernel.nextDeadline, nil)
  }

  @Test func aFirstThreadThatIsHeldAtItsEndWakesThoseWhoWaitForIt() {
    let other = fixture.addThread(7)
    expectEqual(fixture.call(.set_tid_address, 0x2000), .observe)
    fixture.set(UInt32(1), at: 0x2000)
    expectEqual(fixture.call(.futex, 0x2000, 0, 1, by: other), .block)
    fixture.kernel.clearChildTID(of: fixture.main)
    fixture.kernel.threadExited(fixture.main)
    expectEqual(fixture.get(UInt32.self, at: 0x2000), 0)
    expectEqual(other.resumption, .emulate(0))
  }

  @Test func endedChildrenCountUntilTheyAreWaitedForUnlessTheirEndsAreIgnored() {
    for id: Int32 in 200..<203 {
      let child = fixture.kernel.addChild(id: id, innerID: id, createdBy: fixture.main, isVFork: false)
      if id < 202 { fixture.kernel.processExited(child) }
    }
    expectEqual(fixture.kernel.countZombies(of: fixture.process), 2)
    fixture.machine.signals[100] = SignalSets()
    fixture.machine.signals[100]?.ignored = 1 << 16
    expectEqual(fixture.kernel.countZombies(of: fixture.process), 0)
    expectEqual(fixture.call(.wait4, UInt64(bitPattern: -1), 0, 1), .passThrough)
  }

  @Test func theEndOfAProcessEndsItsTimers() {
    expectEqual(fixture.call(.alarm, 3), .emulate(0))
    fixture.machine.descriptors[6] = .init(file: OpenFile(.timerfd))
    fixture.setTime(0, 0, at: 0x4000)
    fixture.setTime(0, 5_000_000, at: 0x4010)
    expectEqual(fixture.call(.timerfd_settime, 6, 0, 0x4000, 0), .emulate(0))
    expectEqual(fixture.call(.nanosleep, 0x4010), .block)
    fixture.kernel.processExited(fixture.process)
    expectEqual(fixture.kernel.nextDeadline, nil)
  }

  /// Go's os/exec waits so.
  @Test func aChildMayBeNamedByADescriptor() {
    let children = [(200, 3), (201, 4)].map { (id: Int32, inner: Int32) in
      fixture.kernel.addChild(id: id, innerID: inner, createdBy: fixture.main, isVFork: false)
    }
    fixture.machine.processes = [8: (201, false), 9: (201, true)]
    fixture.kernel.processExited(children[0])
    let (byDescriptor, ended) = (UInt64(3), UInt64(4))
    expectEqual(fixture.call(.waitid, byDescriptor, 8, 0x2000, ended), .block, "the other child has ended")
    fixture.kernel.processExited(children[1])
    expectEqual(fixture.takeWoken().map(\.resumption), [.decide])
    expectEqual(fixture.again(), .passThrough)
    expectEqual(
      fixture.call(.waitid, byDescriptor, 9, 0x2000, ended), .passThrough, "the kernel does not wait")
    expectEqual(
      fixture.call(.waitid, byDescriptor, 5, 0x2000, ended), .passThrough, "no process is open there")
  }

  // MARK: What the machine is like

  @Test func theMachineHasOneProcessor() {
    expectEqual(fixture.call(.sched_getaffinity, 0, 128, 0x2000), .emulate(8))
    expectEqual(fixture.get(UInt64.self, at: 0x2000), 1)
    expectEqual(fixture.call(.sched_setaffinity, 0, 8, 0x2000), .emulate(0))
    expectEqual(fixture.call(.getcpu, 0x3000), .emulate(0))
    expectEqual(fixture.get(UInt32.self, at: 0x3000), 0)
  }

  @Test func itsMemoryAndLoadAreInvented() {
    fixture.advance(to: 5_000)
    expectEqual(fixture.call(.sysinfo, 0x2000), .emulate(0))
    expectEqual(fixture.get(Int.self, at: 0x2000), 5, "seconds since the start")
    expectEqual(fixture.get(UInt64.self, at: 0x2020), 8 << 30, "total memory")
    expectEqual(fixture.get(UInt32.self, at: 0x2068), 1, "the unit of memory")
    expectEqual(fixture.call(.getrusage, 0, 0x3000), .emulate(0))
    expectEqual(fixture.get(Int.self, at: 0x3008), 1, "microseconds of processor time")
    expectEqual(fixture.call(.times, 0x4000), .emulate(500))
  }

  @Test(arguments: [
    SyscallNumber.rseq, .io_setup, .io_uring_setup, .futex_waitv, .futex_wake, .futex_wait, .futex_requeue,
  ])
  func whatIsNotModelledIsRefused(_ call: SyscallNumber) {
    expectEqual(fixture.call(call), .emulate(-38))
    expectEqual(fixture.call(.ptrace), .emulate(-1))
  }
}

@Suite(.threaded) struct RunQueueTests {
  private let process = Fixture().process

  private func threads(_ count: Int32) -> [VirtualThread] {
    let fixture = Fixture()
    return (1...count).map { fixture.addThread($0) }
  }

  private func order(_ order: RunQueue.Order, seed: UInt64) -> [Int32] {
    var queue = RunQueue(order, seed: seed)
    let threads = threads(20)
    for thread in threads { queue.add(thread) }
    var ids: [Int32] = []
    while let thread = queue.next() { ids.append(thread.id) }
    return ids
  }

  @Test func theFairOrderIsThatOfArrival() { expectEqual(order(.fair, seed: 1), Array(1...20)) }

  @Test func theRandomOrderFollowsFromTheSeed() {
    expectEqual(order(.random, seed: 1), order(.random, seed: 1))
    expectNotEqual(order(.random, seed: 1), order(.random, seed: 2))
    expectEqual(order(.random, seed: 1).sorted(), Array(1...20))
  }

  /// A race between two calls of a thread shows only if its turn ends between them.
  @Test func turnsAreAlikeInTheFairOrderAndShortOrLongInTheRandomOne() {
    var fair = RunQueue(.fair, seed: 1)
    var random = RunQueue(.random, seed: 1)
    expectEqual(Set((1...1000).map { _ in fair.quantum() }), [32])
    let drawn = (1...1000).map { _ in random.quantum() }
    expectGreater(drawn.count { $0 == 1 }, 100)
    expectGreater(drawn.count { $0 > 16 }, 100)
    expectEach(drawn) { (1...64).contains($0) }
  }

  /// The numbers of stops of the first thread before each stop of the second: both stop `count` times.
  private func interleaving(_ order: RunQueue.Order, seed: UInt64, count: Int) -> [Int] {
    var queue = RunQueue(order, seed: seed)
    let both = threads(2)
    for thread in both { queue.add(thread) }
    var stops: [Int32: Int] = [:]
    var before: [Int] = []
    while let thread = queue.next() {
      var quantum = queue.quantum()
      var isOutranked = false
      while quantum > 0, !isOutranked, stops[thread.id, default: 0] < count {
        stops[thread.id, default: 0] += 1
        if thread === both[1] { before.append(stops[both[0].id] ?? 0) }
        quantum -= 1
        isOutranked = queue.isOutranked(atStopOf: thread)
      }
      if stops[thread.id, default: 0] < count { queue.add(thread) }
    }
    return before
  }

  @Test func aThreadOfLowPriorityMayBeLateForLong() {
    // Whether the second thread has made all of its stops before the first one has made any.
    func isLate(_ order: RunQueue.Order, _ seed: UInt64) -> Bool {
      interleaving(order, seed: seed, count: 300).last == 0
    }
    let seeds = 1...100 as ClosedRange<UInt64>
    expectGreater(seeds.count { isLate(.priorities, $0) }, 10)
    expectEqual(seeds.count { isLate(.random, $0) }, 0)
  }

  @Test func demotionsFollowFromTheSeed() {
    let seeds = 1...100 as ClosedRange<UInt64>
    let runs = seeds.map { interleaving(.priorities, seed: $0, count: 300) }
    expectEqual(runs, seeds.map { interleaving(.priorities, seed: $0, count: 300) })
    // In some runs a thread is overtaken in the middle.
    expectGreater(runs.count { Set($0).count > 1 }, 10)
  }

  @Test func aShortTestOftenHasADemotion() {
    let runs = (1...UInt64(400)).map { interleaving(.priorities, seed: $0, count: 6) }
    expectGreater(runs.count { Set($0).count > 1 || (1...5).contains($0[0]) }, 100)
  }

  /// A thread that waits for another by offering its turn would otherwise wait for ever.
  @Test func aThreadThatOffersItsTurnComesLast() {
    for seed in 1...10 as ClosedRange<UInt64> {
      var queue = RunQueue(.priorities, seed: seed)
      for thread in threads(3) { queue.add(thread) }
      let first = queue.next()!
      queue.yielded(first)
      queue.add(first)
      #expect(queue.next() !== first)
      #expect(queue.next() !== first)
    }
  }

  @Test func theFilterFollowsTheTable() {
    let plain = FilterRule.stops(hasDisk: false, stopsAtOutput: false)
    let withDisk = FilterRule.stops(hasDisk: true, stopsAtOutput: true, watchesHost: true)
    expectEqual(plain.filter { $0.number == .write }.map(\.tests), [[.isNoStandardStream]])
    expectEqual(withDisk.filter { $0.number == .write }.map(\.tests), [[]])
    expectEqual(Set(withDisk.map(\.number)), Set(SyscallNumber.allCases))
    expectNone(plain) { $0.error != nil }
    expectAny(withDisk) { $0.error == .EOPNOTSUPP }
    expectEach(withDisk) { $0.tests.count <= 2 }
    expectEqual(Fixture().call(.write, 1), .passThrough)
  }
}
