import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct GoRuntimeTests {
  private let fixture = Fixture()

  /// Returns the CPU mask that a program gets.
  private func start(maskSize: UInt64 = 8192, isNode: Bool = true, hasPipe: Bool = true) -> UInt64? {
    var input = OpenFile(.stream)
    if hasPipe { input.channel = .pipe }
    fixture.machine.descriptors[0] = FakeHost.Descriptor(file: input)
    fixture.kernel.readsMessages = isNode
    fixture.call(.sched_getaffinity, 0, maskSize, 0x2000)
    return fixture.get(UInt64.self, at: 0x2000)
  }

  private func sleep(nanoseconds: Int) -> Decision {
    fixture.setTime(0, nanoseconds, at: 0x3000)
    return fixture.call(.nanosleep, 0x3000)
  }

  @Test func aGoNodeHasTwoCPUsAndStealsWithoutSleeping() {
    expectEqual(start(), 0b11)
    expectEqual(sleep(nanoseconds: 3_000), .yield(0))
    expectEqual(sleep(nanoseconds: 20_000), .block)
  }

  @Test func otherProgramsHaveOneCPUAndSleep() {
    expectEqual(start(maskSize: 128), 1, "another language")
    expectEqual(start(isNode: false), 1, "a Compose service")
    expectEqual(start(hasPipe: false), 1, "a server that a node has started")
    expectEqual(sleep(nanoseconds: 3_000), .block)
  }

  @Test func aProgramThatReplacesAGoNodeHasOneCPU() {
    expectEqual(start(), 0b11)
    _ = fixture.kernel.executed(fixture.process, by: fixture.main)
    expectEqual(start(maskSize: 128), 1)
  }
}
