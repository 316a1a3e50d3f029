import EddyNode
import EddyTiming

@testable import EddyVirtualKernel

/// A machine for the model without programs: memory is a dictionary, and a descriptor is what the test says.
final class FakeHost: HostKernel, HostSockets {
  struct Descriptor {
    var file: OpenFile
    var found: Int16 = 0
    /// Whether it is one of epoll.
    var isEventQueue = false
  }

  private var memory: [UInt64: UInt8] = [:]
  var descriptors: [Int32: Descriptor] = [:]
  /// Signals by thread.
  var signals: [Int32: SignalSets] = [:]
  private(set) var sent: [TimerSignal] = []
  private(set) var dueTimers: Set<Int32> = []
  /// What stands for the real kernel's sockets.
  var sockets = FakeSockets()
  /// Memory that processes share, by its address.
  var shared: [UInt64: SharedLocation] = [:]

  func read(_ process: VirtualProcess, at address: UInt64, into buffer: UnsafeMutableRawBufferPointer) -> Bool
  {
    for index in buffer.indices {
      guard let byte = memory[address + UInt64(index)] else { return false }
      buffer[index] = byte
    }
    return true
  }

  func write(_ process: VirtualProcess, at address: UInt64, _ bytes: UnsafeRawBufferPointer) -> Bool {
    guard address >= 0x1000 else { return bytes.isEmpty }
    for (index, byte) in bytes.enumerated() { memory[address + UInt64(index)] = byte }
    return true
  }

  func sharedLocation(of address: UInt64, of process: VirtualProcess) -> SharedLocation? { shared[address] }

  func inspect(_ descriptor: Int32, forWriting: Bool, by thread: VirtualThread) -> OpenFile? {
    descriptors[descriptor]?.file
  }

  /// What the calls of threads have polled.
  private(set) var polled: [Int32: [PollRequest]] = [:]

  func poll(_ requests: inout [PollRequest], by thread: VirtualThread) {
    polled[thread.id] = requests
    poll(&requests)
  }

  private func poll(_ requests: inout [PollRequest]) {
    for index in requests.indices where requests[index].fd >= 0 {
      guard let descriptor = descriptors[requests[index].fd] else {
        requests[index].revents = 0x20
        continue
      }
      let always = POLLERR | POLLHUP
      requests[index].revents = descriptor.found & (requests[index].events | always)
    }
  }

  /// The processes that descriptors are open on.
  var processes: [Int32: (id: Int32, isNonBlocking: Bool)] = [:]

  func process(openAs descriptor: Int32, by thread: VirtualThread) -> (id: Int32, isNonBlocking: Bool)? {
    processes[descriptor]
  }

  /// How far files have been read.
  var places: [Int32: Int] = [:]

  func seek(_ descriptor: Int32, by count: Int, _ thread: VirtualThread) -> Int {
    places[descriptor, default: 0] += count
    return places[descriptor]!
  }

  func isEpoll(_ thread: VirtualThread) -> Bool {
    polled[thread.id]?.first.flatMap { descriptors[$0.fd]?.isEventQueue } ?? false
  }

  func areReady(_ threads: [VirtualThread]) -> [Bool] {
    threads.map { thread in
      var requests = polled[thread.id] ?? []
      poll(&requests)
      return requests.contains { $0.revents != 0 }
    }
  }

  func releaseFiles(of thread: VirtualThread) { polled[thread.id] = nil }

  func setTimer(_ descriptor: Int32, of process: VirtualProcess, isDue: Bool) {
    if isDue { dueTimers.insert(descriptor) } else { dueTimers.remove(descriptor) }
    descriptors[descriptor]?.found = isDue ? POLLIN : 0
  }

  func send(_ signal: TimerSignal, to process: VirtualProcess) { sent.append(signal) }

  func didBindSocket(at path: String, by thread: VirtualThread, wallTime: Int) {}

  func mayReachSocket(at path: String, by thread: VirtualThread) -> Bool { true }

  func signals(of thread: VirtualThread) -> SignalSets { signals[thread.id] ?? SignalSets() }
}

/// A process of one node on a fake machine, and what its threads may do next.
final class Fixture {
  let machine = FakeHost()
  let kernel: Kernel
  let process: VirtualProcess
  /// Threads that may go on, with how, in order.
  private(set) var woken: [(thread: Int32, resumption: Resumption?)] = []
  private(set) var remarks: [String] = []

  init(seed: UInt64 = 1, node: Int = 0, hosts: Hosts = Hosts(names: ["n0"])) {
    kernel = Kernel(host: machine, sockets: machine, node: node, hosts: hosts)
    process = kernel.addProgram(id: 100, innerID: 2, random: SeededGenerator(seed: seed))
    kernel.enqueue = { [unowned self] thread in
      woken.append((thread.id, thread.resumption))
      thread.isQueued = false
    }
    kernel.didWarn = { [unowned self] text, _ in remarks.append(text) }
  }

  var main: VirtualThread { process.threads[0] }

  func addThread(_ id: Int32) -> VirtualThread { kernel.addThread(id: id, createdBy: main) }

  /// Decides a call; missing arguments are zero.
  @discardableResult
  func call(_ number: SyscallNumber, _ arguments: UInt64..., by thread: VirtualThread? = nil) -> Decision {
    var all: [6 of UInt64] = [0, 0, 0, 0, 0, 0]
    for (index, argument) in arguments.enumerated() { all[index] = argument }
    return kernel.decide(Syscall(number, all), by: thread ?? main)
  }

  /// Decides the call again that holds a thread.
  func again(_ thread: VirtualThread? = nil) -> Decision {
    let thread = thread ?? main
    return kernel.decide(thread.blocked!.call, by: thread)
  }

  func advance(to milliseconds: Int) { kernel.advance(to: .zero + .milliseconds(milliseconds)) }

  func takeWoken() -> [(thread: Int32, resumption: Resumption?)] {
    defer { woken = [] }
    return woken
  }

  func set<Value: BitwiseCopyable>(_ value: Value, at address: UInt64) {
    withUnsafeBytes(of: value) { _ = machine.write(process, at: address, $0) }
  }

  func get<Value: BitwiseCopyable>(_ type: Value.Type = Value.self, at address: UInt64) -> Value? {
    withUnsafeTemporaryAllocation(of: Value.self, capacity: 1) { buffer in
      machine.read(process, at: address, into: UnsafeMutableRawBufferPointer(buffer)) ? buffer[0] : nil
    }
  }

  /// Stores a timespec.
  func setTime(_ seconds: Int, _ nanoseconds: Int, at address: UInt64) {
    set(seconds, at: address)
    set(nanoseconds, at: address + 8)
  }
}
