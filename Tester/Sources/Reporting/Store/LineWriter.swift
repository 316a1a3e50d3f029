import EddyEventLoop
import EddyProcess
import EddyText
import EddyWire

/// A file of JSON lines that is written while a run goes on.
///
/// After the first error nothing more is written, and the error is kept: a full disk does not end a run.
final class LineWriter {
  /// The number of bytes buffered before they are written. A long history is never in memory as text as a whole.
  static let chunkSize = 256 << 10

  private let path: String
  private let file: Descriptor?
  private let scope: Secrets.Scope
  // Every line uses these properties. No line knows the file, so no access can meet another.

  @exclusivity(unchecked) private var writer = JSONWriter()
  /// The first error; nil if there was none.
  @exclusivity(unchecked) private(set) var problem: StoreError?

  /// Creates the file, or empties it if it exists.
  init(path: String, masking scope: Secrets.Scope = .text) {
    (self.path, self.scope) = (path, scope)
    do throws(Errno) {
      file = try FileSystem.open(path, for: .replace)
    } catch {
      file = nil
      problem = StoreError(path: path, reason: error)
    }
  }

  /// Appends lines, which are written in chunks or by ``flush()``.
  func append(_ lines: some Sequence<some JSONEncodable>) {
    for line in lines { append(line) }
  }

  /// Appends the lines that `write` writes.
  func append(_ write: (inout JSONWriter) -> Void) {
    guard problem == nil else { return }
    write(&writer)
    if writer.count >= Self.chunkSize { flush() }
  }

  private func append(_ line: some JSONEncodable) {
    guard problem == nil else { return }
    writer.value(line)
    writer.endLine()
    if writer.count >= Self.chunkSize { flush() }
  }

  /// Writes the buffered lines.
  func flush() {
    guard problem == nil, writer.count > 0 else { return }
    do throws(Errno) {
      try writer.withUnsafeBytes { (bytes) throws(Errno) in try file?.writeMasked(bytes, scope) }
    } catch {
      problem = StoreError(path: path, reason: error)
    }
    writer.removeAll(keepingCapacity: true)
  }

  /// Writes the buffered lines, and waits until the device has all. Nothing may be appended afterwards.
  func close() {
    flush()
    guard problem == nil else { return }
    do throws(Errno) { try file?.synchronize() } catch { problem = StoreError(path: path, reason: error) }
  }
}
