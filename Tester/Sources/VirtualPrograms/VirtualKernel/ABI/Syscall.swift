/// A system call that a thread is about to make.
///
/// Only the files in `ABI` know the positions of arguments. They decode each family of calls into a struct whose fields
/// have the names of the manual page.
package struct Syscall: Equatable, Sendable {
  package var number: SyscallNumber
  package var arguments: [6 of UInt64]

  package init(_ number: SyscallNumber, _ arguments: [6 of UInt64]) {
    self.number = number
    self.arguments = arguments
  }

  package static func == (a: Syscall, b: Syscall) -> Bool {
    a.number == b.number && a.arguments.indices.allSatisfy { a.arguments[$0] == b.arguments[$0] }
  }

  /// An argument as a C `int`.
  func int(_ index: Int) -> Int32 { Int32(truncatingIfNeeded: arguments[index]) }

  /// The file descriptor of a call that takes a descriptor as its first argument.
  package var fd: Int32 { int(0) }

  /// Another call on the same file descriptor. Missing arguments are 0.
  func onSameFD(_ number: SyscallNumber, _ otherArguments: UInt64...) -> Syscall {
    var call = Syscall(number, [arguments[0], 0, 0, 0, 0, 0])
    for (index, argument) in otherArguments.enumerated() { call.arguments[index + 1] = argument }
    return call
  }
}
