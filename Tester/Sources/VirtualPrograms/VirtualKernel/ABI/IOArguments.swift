/// The most bytes that Linux transfers in one call: `MAX_RW_COUNT`.
let maximumTransfer: UInt64 = 0x7FFF_F000

/// The arguments of read(2), write(2), send(2), recv(2) and their variants.
struct IOArguments {
  /// What ``address`` points to.
  enum Layout {
    case buffer, iovec, msghdr, mmsghdr
    /// The call does not transfer memory, like splice(2) and accept(2).
    case none
  }

  var layout = Layout.none
  var address: UInt64
  /// The number of bytes, of `iovec`s or of `mmsghdr`s.
  var count: UInt64
  var flags: UInt64 = 0
  /// `dest_addr` of sendto(2) or `src_addr` of recvfrom(2). 0 for other calls.
  var peerAddress: UInt64 = 0
  /// `addrlen`, which is a number in sendto(2) and a pointer in recvfrom(2).
  var addrlen: UInt64 = 0
  /// The address of the `timespec` of recvmmsg(2). 0 if the call has no timeout.
  var timeout: UInt64 = 0

  init(_ call: Syscall) {
    address = call.arguments[1]
    count = call.arguments[2]
    switch call.number {
    case .read, .write, .pread64: layout = .buffer
    case .readv, .writev, .preadv, .preadv2: layout = .iovec
    case .sendto, .recvfrom:
      layout = .buffer
      flags = call.arguments[3]
      peerAddress = call.arguments[4]
      addrlen = call.arguments[5]
    case .sendmsg, .recvmsg:
      layout = .msghdr
      flags = call.arguments[2]
    case .sendmmsg, .recvmmsg:
      layout = .mmsghdr
      flags = call.arguments[3]
      if call.number == .recvmmsg { timeout = call.arguments[4] }
    default: break
    }
  }

  func has(_ flag: UInt64) -> Bool { flags & flag != 0 }

  /// Whether the call transfers one message from or to memory.
  var isSingleMessage: Bool { layout != .none && layout != .mmsghdr }

  /// Whether the call waits until its buffer is full.
  var waitsForAll: Bool { isSingleMessage && has(MSG_WAITALL) && !has(MSG_PEEK) }

  /// The number of messages of sendmmsg(2) or recvmmsg(2).
  var messageCount: Int { min(UIO_MAXIOV, Int(UInt32(truncatingIfNeeded: count))) }
}

extension Syscall {
  var io: IOArguments { IOArguments(self) }

  /// The sendmsg(2) or recvmsg(2) call for one message of sendmmsg(2) or recvmmsg(2).
  func message(_ index: Int) -> Syscall {
    onSameFD(
      number == .sendmmsg ? .sendmsg : .recvmsg, io.address &+ MessageHeader.batchStride * UInt64(index),
      io.flags)
  }

  /// Whether the call is pread(2) or one of its variants.
  var isPositionalRead: Bool { number == .pread64 || number == .preadv || number == .preadv2 }

  /// The offset of a positional read. Nil if the call uses the file position.
  var readOffset: Int? {
    isPositionalRead && (number != .preadv2 || arguments[3] != .max)
      ? Int(truncatingIfNeeded: arguments[3]) : nil
  }

  /// `newfd` of dup2(2) and dup3(2). Nil for other calls.
  package var duplicationTarget: Int32? { number == .dup2 || number == .dup3 ? int(1) : nil }

  /// The same write(2) or pwrite(2) call with fewer bytes.
  package func shortened(to count: Int) -> Syscall {
    var call = self
    call.arguments[2] = UInt64(count)
    return call
  }
}

/// The arguments of sendfile(2), splice(2) and tee(2).
struct SpliceArguments {
  let input: Int32
  let output: Int32
  /// The address of the input offset of sendfile(2). 0 if the call uses the file position.
  let offset: UInt64
  /// `SPLICE_F_NONBLOCK`.
  let isNonBlocking: Bool
  private let call: Syscall
  private let lengthIndex: Int

  init(_ call: Syscall) {
    let isSendfile = call.number == .sendfile
    self.call = call
    lengthIndex = isSendfile ? 3 : call.number == .splice ? 4 : 2
    input = call.int(isSendfile ? 1 : 0)
    output = call.int(isSendfile ? 0 : call.number == .splice ? 2 : 1)
    offset = isSendfile ? call.arguments[2] : 0
    isNonBlocking = !isSendfile && call.int(lengthIndex + 1) & SPLICE_F_NONBLOCK != 0
  }

  var length: UInt64 { call.arguments[lengthIndex] }

  func call(length: UInt64) -> Syscall {
    var shorter = call
    shorter.arguments[lengthIndex] = length
    return shorter
  }
}

/// `struct iovec`.
struct IOVector: BitwiseCopyable {
  var address: UInt64
  var count: Int
}

/// `struct msghdr`.
struct MessageHeader: BitwiseCopyable {
  var name: UInt64
  var nameLength: Int32
  var vector: UInt64
  var vectorLength: UInt64
  var control: UInt64
  var controlLength: UInt64
  var flags: UInt32

  /// The offsets of the fields that recvmsg(2) writes.
  static let nameLengthOffset: UInt64 = 8
  static let controlLengthOffset: UInt64 = 40
  static let flagsOffset: UInt64 = 48
  /// The offset of `msg_len` in `struct mmsghdr`, and the size of that struct.
  static let batchLengthOffset: UInt64 = 56
  static let batchStride: UInt64 = 64
}

extension HostKernel {
  /// The buffers that a call reads or writes. Empty if they cannot be read, or if the call has no single message.
  func buffers(of call: Syscall, _ process: VirtualProcess) -> [IOVector] {
    let io = call.io
    switch io.layout {
    case .buffer: return [IOVector(address: io.address, count: Int(min(io.count, maximumTransfer)))]
    case .iovec: return vectors(at: io.address, count: io.count, process)
    case .msghdr:
      guard let header = load(MessageHeader.self, at: io.address, of: process) else { return [] }
      return vectors(at: header.vector, count: header.vectorLength, process)
    case .mmsghdr, .none: return []
    }
  }

  func vectors(at address: UInt64, count: UInt64, _ process: VirtualProcess) -> [IOVector] {
    guard count <= UIO_MAXIOV, let words = words(2 * Int(count), at: address, of: process) else { return [] }
    return stride(from: 0, to: words.count, by: 2).map {
      IOVector(address: words[$0], count: Int(min(words[$0 + 1], maximumTransfer)))
    }
  }

  /// Copies bytes into buffers, as far as the buffers have room. Returns false if a buffer is not mapped.
  func scatter(_ bytes: ArraySlice<UInt8>, into buffers: [IOVector], of process: VirtualProcess) -> Bool {
    var rest = bytes
    return buffers.allSatisfy { buffer in
      defer { rest = rest.dropFirst(buffer.count) }
      return store(bytes: rest.prefix(buffer.count), at: buffer.address, of: process)
    }
  }

  /// The bytes of all buffers.
  func gather(_ buffers: [IOVector], of process: VirtualProcess) throws(ErrorNumber) -> [UInt8] {
    var all: [UInt8] = []
    for buffer in buffers {
      guard let part = bytes(buffer.count, at: buffer.address, of: process) else { throw .EFAULT }
      all += part
    }
    return all
  }

  /// The header of sendmsg(2) or recvmsg(2).
  func messageHeader(of call: Syscall, _ process: VirtualProcess) throws(ErrorNumber) -> MessageHeader {
    guard let header = load(MessageHeader.self, at: call.io.address, of: process) else { throw .EFAULT }
    guard header.vectorLength <= UIO_MAXIOV else { throw .EMSGSIZE }
    return header
  }
}

extension [IOVector] {
  var byteCount: Int { reduce(0) { $0 + $1.count } }
}
