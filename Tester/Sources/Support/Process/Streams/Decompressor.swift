import CEddyProcess
import EddyEventLoop

/// A source as one of the machine's programs decompresses it.
package final class Decompressor: ByteSource {
  package enum Failure: Error, CustomStringConvertible {
    case notInstalled(program: String)
    case corrupt(reason: String)

    package var description: String {
      switch self {
      case .notInstalled(let program): "cannot decompress: \(program) is not installed"
      case .corrupt(let reason): "the compressed data is truncated or corrupt (\(reason))"
      }
    }
  }

  /// The programs, with the first bytes of their formats.
  private static let formats: [(program: String, magic: [UInt8])] = [
    ("gzip", [0x1F, 0x8B]), ("zstd", [0x28, 0xB5, 0x2F, 0xFD]), ("xz", [0xFD, 0x37, 0x7A, 0x58, 0x5A, 0]),
  ]

  /// The program that reads a source; nil if it is not compressed.
  package static func program(for source: BufferedSource) throws -> String? {
    let start = try source.peek(10)
    // A block of bzip2, and a frame that zstd skips.
    if start.starts(with: "BZh".utf8), start.dropFirst(4).starts(with: "1AY&SY".utf8) { return "bzip2" }
    if start.dropFirst().starts(with: [0x2A, 0x4D, 0x18]), start[0] >> 4 == 5 { return "zstd" }
    return formats.first { start.starts(with: $0.magic) }?.program
  }

  private let program: String
  private let source: BufferedSource
  private let child: ChildProcess
  /// Nil once the source is at its end.
  private var input: OpenFile?
  /// The program's end of the input stays open here, so that a write after its exit raises no SIGPIPE.
  private let farEnd: Descriptor
  private let output: OpenFile
  private let errors: OpenFile

  /// - Parameter searchPath: The folders with programs, as in the variable `PATH`.
  package init(_ source: BufferedSource, by program: String, searchPath: String) throws {
    guard let path = FileSystem.executable(program, in: searchPath) else {
      throw Failure.notInstalled(program: program)
    }
    var input = try Pipe()
    let output = try Pipe()
    let errors = try Pipe()
    try input.writeEnd.makeNonBlocking()
    let child = try ChildProcess(
      path, ["-dc"], standardInput: input.readEnd, standardOutput: output.writeEnd,
      standardError: errors.writeEnd)
    (self.program, self.source, self.child) = (program, source, child)
    self.input = OpenFile(input.writeEnd)
    farEnd = input.readEnd
    self.output = OpenFile(output.readEnd)
    self.errors = OpenFile(errors.readEnd)
  }

  package func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
    while let input {
      if try Errno.check(eddy_fs_await(output.descriptor.number, input.descriptor.number)) == 1 { break }
      let bytes = try source.available()
      if bytes.isEmpty {
        self.input = nil
      } else {
        try source.consume(try input.descriptor.write(bytes) ?? 0)
      }
    }
    let count = try output.read(into: buffer)
    if count > 0 { return count }
    input = nil
    let exit = child.wait()
    if exit == .code(0) { return 0 }
    let words = String(decoding: try BufferedSource(errors).bytes(300), as: UTF8.self).split(
      whereSeparator: \.isWhitespace)
    let reason = words.isEmpty ? "\(program): \(exit)" : words.joined(separator: " ")
    throw Failure.corrupt(reason: reason)
  }
}
