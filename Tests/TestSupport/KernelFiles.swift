import EddyEventLoop
import Testing

/// A small file as the kernel shows it, such as one of `/proc`.
package func contents(_ path: String) throws -> String {
  let file = try Descriptor(reading: path)
  let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 65536, alignment: 1)
  defer { buffer.deallocate() }
  let count = try require(try file.read(into: buffer))
  return String(decoding: buffer.prefix(count), as: UTF8.self)
}

/// The value of a line `NAME:\tVALUE` of such a file.
package func field(_ name: String, of path: String) throws -> Substring {
  let line = try require(try contents(path).split(separator: "\n").first { $0.hasPrefix(name + ":") })
  return line.dropFirst(name.count + 1).drop { $0 == "\t" || $0 == " " }
}
