/// A rule of a seccomp filter: a system call, and tests that its arguments must pass.
package struct FilterRule: Equatable, Sendable {
  package var number: SyscallNumber
  package var tests: [ArgumentTest]
  /// The error with which the call fails without stopping. Nil if the call stops.
  package var error: ErrorNumber?

  /// The rules for the calls that stop in a run.
  ///
  /// - Parameters:
  ///   - stopsAtOutput: Whether writes to the standard streams stop too.
  ///   - watchesHost: Whether each ``PathChange`` stops.
  package static func stops(hasDisk: Bool, stopsAtOutput: Bool, watchesHost: Bool = false) -> [FilterRule] {
    var rules = SyscallNumber.allCases.sorted { $0.rawValue < $1.rawValue }.flatMap {
      number -> [FilterRule] in
      let traits = number.traits
      let extra: [ArgumentTest] = traits.scope == .output && !stopsAtOutput ? [.isNoStandardStream] : []
      return traits.conditions.map { FilterRule(number: number, tests: $0 + extra) }
    }
    rules += signalSources + (watchesHost ? PathChange.rules : [])
    guard hasDisk else { return rules }
    // As on ext4, the files of a simulated disk cannot share blocks.
    return rules
      + [FICLONE, FICLONERANGE].map {
        FilterRule(number: .ioctl, tests: [.argument(1, is: $0)], error: .EOPNOTSUPP)
      }
  }

  /// The rules to add to a process whose writes to the standard streams must stop from now on.
  package static let output = SyscallNumber.allCases.filter(\.isOutput).map {
    FilterRule(number: $0, tests: [])
  }

  /// The rules for the calls that a seccomp notification may serve.
  package static let notifications = SyscallNumber.allCases.compactMap { number in
    number.traits.notification.map { FilterRule(number: number, tests: $0) }
  }
}

/// Tests whether `argument & mask` is in a range. Like a seccomp filter, a test sees 32 bits of an argument at a time.
package struct ArgumentTest: Equatable, Sendable {
  package var index: Int
  package var isUpperHalf = false
  package var mask = UInt32.max
  package var range: ClosedRange<UInt32>

  static let isNoStandardStream = ArgumentTest(index: 0, range: UInt32(STDERR_FILENO + 1)...UInt32.max)

  static func argument(_ index: Int, isIn range: ClosedRange<Int32>) -> ArgumentTest {
    ArgumentTest(index: index, range: UInt32(range.lowerBound)...UInt32(range.upperBound))
  }

  static func argument(_ index: Int, masked mask: Int32 = -1, is value: Int32) -> ArgumentTest {
    ArgumentTest(index: index, mask: UInt32(bitPattern: mask), range: UInt32(value)...UInt32(value))
  }

  static func argument(_ index: Int, hasAnyOf bits: Int32) -> ArgumentTest {
    ArgumentTest(index: index, mask: UInt32(bits), range: 1...UInt32.max)
  }
}

extension [ArgumentTest] {
  /// The tests for a null pointer.
  static func isNull(_ index: Int) -> [ArgumentTest] {
    [ArgumentTest(index: index, range: 0...0), ArgumentTest(index: index, isUpperHalf: true, range: 0...0)]
  }
}
