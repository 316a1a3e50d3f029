/// The arguments of poll(2), select(2), epoll_wait(2) and their variants.
struct PollArguments {
  enum Timeout {
    /// A negative value means no timeout.
    case milliseconds(Int32)
    /// The address of the struct. 0 means no timeout.
    case timespec(UInt64)
    case timeval(UInt64)
  }

  /// Where the call has the signal mask that applies while it waits.
  enum SignalMask {
    case none
    case at(UInt64)
    /// pselect6(2) takes the address of a pair: the mask's address and its size.
    case behind(UInt64)
  }

  /// `nfds` of poll(2) and select(2), or `maxevents` of epoll_wait(2).
  let count: Int
  /// The array of poll(2), or the three sets of select(2).
  let lists: [3 of UInt64]
  let timeout: Timeout
  let signalMask: SignalMask

  /// Nil for other calls.
  init?(_ call: Syscall) {
    let all = call.arguments
    switch call.number {
    case .poll, .ppoll:
      count = Int(truncatingIfNeeded: all[1])
      lists = [all[0], 0, 0]
      timeout = call.number == .poll ? .milliseconds(call.int(2)) : .timespec(all[2])
      signalMask = call.number == .poll ? .none : .at(all[3])
    case .select, .pselect6:
      count = Int(call.int(0))
      lists = [all[1], all[2], all[3]]
      timeout = call.number == .select ? .timeval(all[4]) : .timespec(all[4])
      signalMask = call.number == .select ? .none : .behind(all[5])
    case .epoll_wait, .epoll_pwait, .epoll_pwait2:
      count = Int(call.int(2))
      lists = [0, 0, 0]
      timeout = call.number == .epoll_pwait2 ? .timespec(all[3]) : .milliseconds(call.int(3))
      signalMask = call.number == .epoll_wait ? .none : .at(all[4])
    default: return nil
    }
  }
}

/// `struct pollfd`.
package struct PollRequest: BitwiseCopyable, Equatable, Sendable {
  /// A negative descriptor is ignored.
  package var fd: Int32
  package var events: Int16
  package var revents: Int16 = 0

  package init(_ fd: Int32, _ events: Int16) {
    self.fd = fd
    self.events = events
  }
}

/// The three sets of select(2), as one poll request for each descriptor.
struct SelectSets {
  private(set) var requests: [PollRequest] = []
  private let wordCount: Int
  private let addresses: [UInt64]

  /// For each set, the event that it waits for, and the events that count as ready, as in Linux's `fs/select.c`.
  private static let requested = [POLLIN, POLLOUT, POLLPRI]
  private static let ready = [POLLIN | POLLERR | POLLHUP, POLLOUT | POLLERR, POLLPRI]

  /// Nil if the sets cannot be read.
  init?(_ arguments: PollArguments, _ host: any HostKernel, _ process: VirtualProcess) {
    guard (0...(1 << 20)).contains(arguments.count) else { return nil }
    wordCount = (arguments.count + 63) / 64
    addresses = arguments.lists.indices.map { arguments.lists[$0] }
    var sets: [[UInt64]] = []
    for address in addresses {
      guard let set = address == 0 ? [] : host.words(wordCount, at: address, of: process) else { return nil }
      sets.append(set)
    }
    for fd in 0..<arguments.count {
      var events: Int16 = 0
      for (set, event) in zip(sets, Self.requested) where !set.isEmpty && set[fd / 64] >> (fd % 64) & 1 != 0 {
        events |= event
      }
      if events != 0 { requests.append(PollRequest(Int32(fd), events)) }
    }
  }

  /// Writes the ready descriptors into the sets. Returns the number of bits that are set.
  func store(_ results: [PollRequest], _ host: any HostKernel, _ process: VirtualProcess) -> Int {
    var count = 0
    for (index, address) in addresses.enumerated() where address != 0 {
      var set = [UInt64](repeating: 0, count: wordCount)
      for result in results
      where result.events & Self.requested[index] != 0 && result.revents & Self.ready[index] != 0 {
        set[Int(result.fd) / 64] |= 1 << (UInt64(result.fd) % 64)
        count += 1
      }
      set.withUnsafeBytes { _ = host.write(process, at: address, $0) }
    }
    return count
  }
}
