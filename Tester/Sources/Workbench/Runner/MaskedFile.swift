import EddyEventLoop
import EddyProcess
import EddyText
import EddyVirtualDisk

/// Masks the secrets in the files that programs have written themselves.
package enum MaskedFile {
  /// Replaces a data file that has a secret by a masked copy, whose name ends in `.masked`. A program could not read it.
  package static func mask(data path: String) {
    guard Secrets.known.hasValues else { return }
    let names = sequence(first: path + ".masked") { $0 + ".masked" }
    mask(path, to: names.first { FileStatus($0) == nil } ?? path, .data)
  }

  package static func mask(log path: String) { mask(path, to: path, .text) }

  /// A file that cannot be masked is removed.
  private static func mask(_ path: String, to target: String, _ scope: Secrets.Scope) {
    guard let file = try? RealFile(path),
      read(file, scope, { _ in })
    else { return }
    var isWritten: Bool = true
    let isReplaced: Void? = try? FileSystem.replace(target, isSynchronized: false) { (copy) throws(Errno) in
      _ = read(file, scope) { (bytes: [UInt8]) in
        if (try? bytes.withUnsafeBytes { try copy.writeAll($0) }) == nil { isWritten = false }
      }
    }
    if target != path || isReplaced == nil || !isWritten { try? FileSystem.remove(path) }
  }

  /// Passes on the masked content in parts, without its holes. Returns whether it has a secret.
  private static func read(_ file: RealFile, _ scope: Secrets.Scope, _ write: ([UInt8]) -> Void) -> Bool {
    // An escape has up to six times as many bytes as its character.
    let overlap: Int = 16_384 + 6 * Secrets.known.longestValue
    let parts: [Range<Int>] = file.differences(in: 0..<file.size)
    var pending: [UInt8] = []
    var hasSecret: Bool = false
    for part in parts {
      pending += file.read(part)
      let isLast: Bool = part == parts.last
      guard isLast || pending.count > 4 * overlap else { continue }
      let done: Int = pending.withUnsafeBytes { (bytes: UnsafeRawBufferPointer) -> Int in
        let whole: Slice<UnsafeRawBufferPointer> = bytes.dropLast(isLast ? 0 : overlap)
        let cut: Int = isLast ? bytes.count : whole.suffix(overlap).lastIndex(of: 0x0A) ?? whole.endIndex
        let matches: [Secrets.Match] = Secrets.known.matches(in: bytes, scope).filter {
          $0.range.lowerBound < cut
        }
        let end: Int = max(cut, matches.last?.range.upperBound ?? 0)
        hasSecret = hasSecret || !matches.isEmpty
        write(Secrets.replace(matches, in: UnsafeRawBufferPointer(rebasing: bytes[..<end]), scope))
        return end
      }
      pending.removeFirst(done)
    }
    return hasSecret
  }
}
