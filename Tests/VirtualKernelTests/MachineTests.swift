import EddyVirtualKernel
import TestThreads
import Testing

/// What programs are told of the machine.
@Suite(.threaded) struct MachineTests {
  private let fixture = Fixture()

  private func random(_ count: Int, of fixture: Fixture) -> [UInt8] {
    #expect(fixture.call(.getrandom, 0x5000, UInt64(count)) == .emulate(count))
    return (0..<UInt64(count)).map { fixture.get(UInt8.self, at: 0x5000 + $0)! }
  }

  /// Packages that Python loads at each start draw some.
  @Test func randomNumbersDoNotDependOnRequestsOfAnotherLength() {
    let first = random(16, of: fixture)
    #expect(random(16, of: fixture) != first)
    let other = Fixture()
    _ = random(2_496, of: other) + random(24, of: other)
    #expect(random(16, of: other) == first)
    #expect(random(16, of: Fixture(seed: 2)) != first)
  }

  /// struct linux_dirent64, or linux_dirent, which has the kind at its end.
  private func entry(_ name: String, inode: UInt8, place: UInt8, hasType: Bool) -> [UInt8] {
    let length = (20 + name.utf8.count + 7) / 8 * 8
    var bytes = [inode] + [UInt8](repeating: 0, count: 7) + [place] + [UInt8](repeating: 0, count: 7)
    bytes += [UInt8(length), 0] + (hasType ? [8] : []) + Array(name.utf8)
    return bytes + [UInt8](repeating: 0, count: length - bytes.count)
  }

  /// The order in a directory differs between file systems.
  @Test(arguments: [SyscallNumber.getdents, .getdents64]) func entriesOfADirectoryAreSorted(
    _ number: SyscallNumber
  ) {
    let hasType = number == .getdents64
    func listing(_ names: [(String, UInt8)]) -> [UInt8] {
      names.enumerated().flatMap {
        entry($1.0, inode: $1.1, place: UInt8($0 + 1), hasType: hasType)
      }
    }
    let found = listing([("b", 1), ("a long name of a file", 2), (".", 3), ("a", 4)])
    for (index, byte) in found.enumerated() { fixture.set(byte, at: 0x6000 + UInt64(index)) }
    let call = Syscall(number, [3, 0x6000, 1_000, 0, 0, 0])
    #expect(fixture.kernel.decide(call, by: fixture.main) == .observe)
    fixture.kernel.returned(call, found.count, by: fixture.main)
    let shown = found.indices.map { fixture.get(UInt8.self, at: 0x6000 + UInt64($0))! }
    #expect(shown == listing([(".", 3), ("a", 4), ("a long name of a file", 2), ("b", 1)]))
  }
}
