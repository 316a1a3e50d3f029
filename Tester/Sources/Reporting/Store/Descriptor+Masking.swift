package import EddyEventLoop
import EddyProcess
package import EddyText

extension Descriptor {
  /// Writes whole lines or a whole text, without their secrets. Every report and result passes through here.
  package borrowing func writeMasked(_ bytes: UnsafeRawBufferPointer, _ scope: Secrets.Scope = .text)
    throws(Errno)
  {
    guard let masked = Secrets.known.mask(bytes, scope) else { return try writeAll(bytes) }
    try masked.span.bytes.withUnsafeBytes { (bytes) throws(Errno) in try writeAll(bytes) }
  }

  package borrowing func writeMasked(_ text: String) throws(Errno) { try writeAll(text.masked) }
}
