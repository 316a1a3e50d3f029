import EddyVirtualKernel
import TesterSupport
import Testing

/// What programs are told of the machine.
@Suite(.threaded) struct MachineTests {
  private let fixture = Fixture()

  private func random(_ count: Int, of fixture: Fixture) -> [UInt8] {
    expectEqual(fixture.call(.getrandom, 0x5000, UInt64(count)), .emulate(count))
    return (0..<UInt64(count)).map { fixture.get(UInt8.self, at: 0x5000 + $0)! }
  }

  /// Packages that Python loads at each start draw some.
  @Test func randomNumbersDoNotDependOnRequestsOfAnotherLength() {
    let first = random(16, of: fixture)
    expectNotEqual(random(16, of: fixture), first)
    let other = Fixture()
    _ = random(2_496, of: other) + random(24, of: other)
    expectEqual(random(16, of: other), first)
    expectNotEqual(random(16, of: Fixture(seed: 2)), first)
  }
}
