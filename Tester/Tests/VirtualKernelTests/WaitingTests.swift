import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct WaitingTests {
  private let fixture = Fixture()

  private func open(_ descriptor: Int32, _ kind: OpenFile.Kind = .stream, isNonBlocking: Bool = false) {
    fixture.machine.descriptors[descriptor] = .init(file: OpenFile(kind, isNonBlocking: isNonBlocking))
  }

  private func becomeReadable(_ descriptor: Int32) {
    fixture.machine.descriptors[descriptor]?.found = POLLIN
    fixture.kernel.recheck([fixture.process])
  }

  // MARK: Reading

  @Test func aFileIsReadAtOnce() {
    open(3, .file)
    expectEqual(fixture.call(.read, 3, 0x2000, 10), .accessFile)
    expectEqual(
      fixture.call(.read, 77, 0x2000, 10), .passThrough, "the kernel reports a descriptor that is not open")
  }

  @Test func nobodyWaitsForTheDisk() {
    open(3, .file)
    open(4, .stream)
    for number in [SyscallNumber.fsync, .fdatasync, .syncfs] {
      expectEqual(fixture.call(number, 3), .emulate(0))
      expectEqual(fixture.call(number, 4), .passThrough)
      expectEqual(fixture.call(number, 77), .passThrough)
    }
    expectEqual(fixture.call(.sync), .emulate(0))
  }

  @Test func aReadOfAnEmptyPipeWaits() {
    open(0)
    expectEqual(fixture.call(.read, 0, 0x2000, 10), .block)
    fixture.kernel.recheck([fixture.process])
    expectEmpty(fixture.takeWoken())
    becomeReadable(0)
    expectEqual(fixture.takeWoken().map(\.resumption), [.decide])
    expectEqual(fixture.again(), .passThrough)
    expectNil(fixture.main.blocked)
  }

  @Test func theEndOfAPipeIsReadAtOnce() {
    open(0)
    fixture.machine.descriptors[0]?.found = POLLHUP
    expectEqual(fixture.call(.read, 0, 0x2000, 10), .passThrough)
  }

  @Test func aReadThatDoesNotWaitFindsNothing() {
    open(4, isNonBlocking: true)
    for _ in 0..<50 { expectEqual(fixture.call(.read, 4, 0x2000, 10), .passThrough) }
    expectEqual(fixture.call(.read, 4, 0x2000, 10), .block, "a loop of such reads lets time go on")
    fixture.advance(to: 1)
    expectEqual(fixture.takeWoken().map(\.resumption), [.emulate(-11)])
    fixture.machine.descriptors[4]?.found = POLLIN
    expectEqual(fixture.call(.read, 4, 0x2000, 10), .passThrough, "a read that finds something ends the loop")
    fixture.machine.descriptors[4]?.found = 0
    expectEqual(fixture.call(.read, 4, 0x2000, 10), .passThrough)
  }

  @Test func receivingMayBeToldNotToWait() {
    open(5)
    let doesNotWait: UInt64 = 0x40
    expectEqual(fixture.call(.recvfrom, 5, 0x2000, 10, doesNotWait), .passThrough)
    expectEqual(fixture.call(.recvmsg, 5, 0x2000, doesNotWait), .passThrough)
    expectEqual(fixture.call(.accept, 5), .block)
  }

  @Test func aSocketMayHaveATimeout() {
    fixture.machine.descriptors[5] = .init(file: OpenFile(.stream, timeout: 20_000_000))
    expectEqual(fixture.call(.recvfrom, 5, 0x2000, 10), .block)
    fixture.advance(to: 20)
    expectEqual(fixture.takeWoken().map(\.resumption), [.decide])
    expectEqual(fixture.again(), .emulate(-11))
  }

  @Test func bytesThatGoFromOnePipeToAnotherAreAwaited() {
    open(5)
    open(6)
    expectEqual(fixture.call(.splice, 5, 0, 6, 0, 10, 0), .block)
    becomeReadable(5)
    expectEqual(fixture.again(), .block, "there is no room")
    fixture.machine.descriptors[6]?.found = POLLOUT
    expectEqual(fixture.again(), .passThrough)
    fixture.machine.descriptors[5]?.found = 0
    expectEqual(fixture.call(.splice, 5, 0, 6, 0, 10, 2), .passThrough, "it does not wait")
    expectEqual(fixture.call(.tee, 5, 6, 10, 0), .block)
    becomeReadable(5)
    expectEqual(fixture.again(), .passThrough)
    open(7, .file)
    expectEqual(fixture.call(.sendfile, 6, 7, 0, 10), .passThrough)
  }

  @Test func randomBytesFollowFromTheSeed() {
    func bytes(_ seed: UInt64) -> [UInt64] {
      let fixture = Fixture(seed: seed)
      fixture.machine.descriptors[3] = .init(file: OpenFile(.random))
      expectEqual(fixture.call(.getrandom, 0x2000, 8), .emulate(8))
      expectEqual(fixture.call(.read, 3, 0x3000, 8), .emulate(8))
      return [fixture.get(at: 0x2000)!, fixture.get(at: 0x3000)!]
    }
    expectEqual(bytes(1), bytes(1))
    expectNotEqual(bytes(1), bytes(2))
    expectNotEqual(bytes(1)[0], bytes(1)[1])
    expectEqual(fixture.call(.getrandom, 0x2000, 3), .emulate(3))
    expectEqual(fixture.get(UInt32.self, at: 0x2000), nil, "only three bytes were written")
  }

  @Test func theMachineForgetsACallWithItsEnd() {
    open(0)
    expectEqual(fixture.call(.read, 0, 0x2000, 10), .block)
    expectEqual(fixture.machine.polled.count, 1)
    becomeReadable(0)
    expectEqual(fixture.again(), .passThrough)
    expectEmpty(fixture.machine.polled)
  }

  @Test func aThreadThatHasJustLookedIsNotAskedAgain() {
    open(0)
    expectEqual(fixture.call(.read, 0, 0x2000, 10), .block)
    fixture.machine.descriptors[0]?.found = POLLIN
    fixture.kernel.recheck([fixture.process], besides: fixture.main)
    expectEmpty(fixture.takeWoken())
  }

  // MARK: poll

  /// Stores a pollfd.
  private func setEntry(_ descriptor: Int32, _ events: Int16, at address: UInt64) {
    fixture.set(descriptor, at: address)
    fixture.set(events, at: address + 4)
    fixture.set(Int16(0x7FFF), at: address + 6)
  }

  @Test func aPollWaitsUntilOneIsReady() {
    open(3)
    open(4)
    setEntry(3, 1, at: 0x2000)
    setEntry(4, 1, at: 0x2008)
    setEntry(-1, 1, at: 0x2010)
    expectEqual(fixture.call(.poll, 0x2000, 3, UInt64(bitPattern: -1)), .block)
    expectEqual(fixture.kernel.nextDeadline, nil)
    becomeReadable(4)
    expectEqual(fixture.takeWoken().count, 1)
    expectEqual(fixture.again(), .emulate(1))
    expectEqual([0x2006, 0x200E, 0x2016].map { fixture.get(Int16.self, at: $0) }, [0, 1, 0])
  }

  @Test func aPollEndsAtItsTimeout() {
    open(3)
    setEntry(3, 1, at: 0x2000)
    expectEqual(fixture.call(.poll, 0x2000, 1, 30), .block)
    fixture.advance(to: 30)
    expectEmpty(fixture.takeWoken())
    fixture.advance(to: 31)
    expectEqual(fixture.takeWoken().map(\.resumption), [.decide])
    expectEqual(fixture.again(), .emulate(0))
    expectEqual(fixture.get(Int16.self, at: 0x2006), 0)
  }

  @Test func aDeadlineStaysWhenSomethingWasFoundByAnotherThread() {
    open(3)
    setEntry(3, 1, at: 0x2000)
    expectEqual(fixture.call(.poll, 0x2000, 1, 30), .block)
    fixture.advance(to: 20)
    becomeReadable(3)
    fixture.machine.descriptors[3]?.found = 0
    expectEqual(fixture.again(), .block)
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(31))
  }

  @Test func pollingWithoutATimeoutLetsTimeGoOn() {
    open(3)
    setEntry(3, 1, at: 0x2000)
    for _ in 0..<50 { expectEqual(fixture.call(.poll, 0x2000, 1, 0), .emulate(0)) }
    expectEqual(fixture.call(.poll, 0x2000, 1, 0), .block)
  }

  @Test func ppollTakesATimespec() {
    fixture.setTime(0, 40_000_000, at: 0x3000)
    expectEqual(fixture.call(.ppoll, 0, 0, 0x3000), .block)
    expectEqual(fixture.kernel.nextDeadline, .zero + .milliseconds(40))
    fixture.advance(to: 40)
    expectEqual(fixture.again(), .emulate(0))
    expectEqual(fixture.call(.ppoll, 0, 0, 0), .block)
    expectEqual(fixture.kernel.nextDeadline, nil)
  }

  // MARK: select

  @Test func selectReportsEachSetByItself() {
    open(1)
    open(65)
    fixture.machine.descriptors[1]?.found = POLLOUT
    fixture.machine.descriptors[65]?.found = POLLHUP
    for (address, words) in [(UInt64(0x2000), [UInt64(2), 2]), (0x3000, [2, 0])] {
      fixture.set(words[0], at: address)
      fixture.set(words[1], at: address + 8)
    }
    expectEqual(fixture.call(.select, 66, 0x2000, 0x3000, 0, 0), .emulate(2))
    expectEqual([0x2000, 0x2008, 0x3000, 0x3008].map { fixture.get(UInt64.self, at: $0) }, [0, 2, 2, 0])
  }

  @Test(arguments: [(SyscallNumber.select, 50_000), (.pselect6, 50_000_000)])
  func selectEndsAtItsTimeout(_ call: SyscallNumber, _ rest: Int) {
    open(3)
    fixture.set(UInt64(8), at: 0x2000)
    fixture.setTime(0, rest, at: 0x4000)
    expectEqual(fixture.call(call, 4, 0x2000, 0, 0, 0x4000), .block)
    fixture.advance(to: 50)
    expectEqual(fixture.again(), .emulate(0))
    expectEqual(fixture.get(UInt64.self, at: 0x2000), 0)
  }

  @Test func selectLeavesABadDescriptorToTheKernel() {
    fixture.set(UInt64(8), at: 0x2000)
    expectEqual(fixture.call(.select, 4, 0x2000), .passThrough)
  }

  // MARK: epoll

  private func openEventQueue(_ descriptor: Int32) {
    open(descriptor)
    fixture.machine.descriptors[descriptor]?.isEventQueue = true
  }

  @Test func epollWaitsForEvents() {
    openEventQueue(5)
    expectEqual(fixture.call(.epoll_wait, 5, 0x2000, 10, UInt64(bitPattern: -1)), .block)
    becomeReadable(5)
    expectEqual(fixture.again(), .passThrough)
    expectEqual(fixture.call(.epoll_wait, 5, 0x2000, 10, 70), .passThrough)
  }

  @Test func theKernelReportsAWaitForEventsOfAnotherDescriptor() {
    open(4)
    expectEqual(fixture.call(.epoll_wait, 4, 0x2000, 10, 70), .passThrough)
    expectEqual(fixture.call(.epoll_wait, 77, 0x2000, 10, 70), .passThrough)
  }

  @Test func askingForEventsWithoutATimeoutLetsTimeGoOn() {
    openEventQueue(5)
    for _ in 0..<50 { expectEqual(fixture.call(.epoll_wait, 5, 0x2000, 10, 0), .passThrough) }
    expectEqual(fixture.call(.epoll_wait, 5, 0x2000, 10, 0), .block)
    fixture.advance(to: 1)
    expectEqual(fixture.takeWoken().map(\.resumption), [.emulate(0)])
  }

  @Test(arguments: [SyscallNumber.epoll_pwait, .epoll_pwait2]) func epollEndsAtItsTimeout(
    _ call: SyscallNumber
  ) {
    openEventQueue(5)
    fixture.setTime(0, 70_000_000, at: 0x4000)
    expectEqual(fixture.call(call, 5, 0x2000, 10, call == .epoll_pwait ? 70 : 0x4000), .block)
    fixture.advance(to: call == .epoll_pwait ? 71 : 70)
    expectEqual(fixture.again(), .emulate(0))
  }

  /// Go waits for 104 ms if its next timer is due in 104.7 ms.
  @Test(arguments: [(UInt64(1), 1_100_000), (9, 9_900_000), (104, 105_000_000)])
  func aTimeoutInMillisecondsEndsALittleLate(milliseconds: UInt64, nanoseconds: Int) {
    openEventQueue(5)
    expectEqual(fixture.call(.epoll_wait, 5, 0x2000, 10, milliseconds), .block)
    expectEqual(fixture.kernel.nextDeadline, .zero + .nanoseconds(nanoseconds))
  }
}
