import EddyHistory
import EddyProcess

/// Searches the files of a directory that are not read as logs, so that no operation is left out unnoticed.
struct FileSurvey {
  /// Sentences without a full stop, on files that do not matter.
  private(set) var warnings: [String] = []
  /// A sentence on each file that has operations, or may have some.
  private(set) var problems: [String] = []

  /// - Parameter read: The files that are read.
  init(_ paths: [String], besides read: Set<String>) {
    var ignored: [String] = []
    for path in paths {
      do throws(StoredRunError) {
        if Self.isCopy(path, ofOneOf: read) {
          warnings.append("ignored \(path), which is a copy of \(path.dropLast(3))")
        } else if try Self.hasOperations(path) {
          problems.append(
            "\(path) has lines that look like operations, but Eddy does not read it because of its name or its place. "
              + "Pass it as an argument, or move it out of the directory.")
        } else {
          ignored.append(path)
        }
      } catch {
        problems.append(
          "\(error). That file may hold operations. If it does not, move it out of the directory.")
      }
    }
    guard !ignored.isEmpty else { return }
    warnings.append(
      "ignored \(ignored.count.counted("file")) without operations: \(ignored.enumerated(limit: 6))")
  }

  /// Whether a file is the compressed copy that `gzip --keep` has made of one of some regular files.
  static func isCopy(_ path: String, ofOneOf files: Set<String>) -> Bool {
    let plain = String(path.dropLast(3))
    guard path.hasSuffix(".gz"), files.contains(plain),
      [path, plain].allSatisfy({ FileSystem.info(of: $0)?.isRegular == true }),
      let sum = try? checksum(of: path)
    else { return false }
    return sum == (try? checksum(of: plain))
  }

  private static func hasOperations(_ path: String) throws(StoredRunError) -> Bool {
    var files = OperationFiles()
    let isData = InputFiles.isNamedLikeData(path)
    var isFound: Bool { files.operationCount > 0 || isData && files.unusableCount > 0 }
    var isDone = false
    files.begin(path)
    do throws(StoredRunError) {
      let isWhole = try ByteStream(path: path).read { (bytes) throws(StoredRunError) in
        // A line beyond the length limit is binary data.
        isDone = (try? files.feed(bytes)) == nil || isFound
        if isDone { throw StoredRunError("the rest of the file is not needed") }
      }
      guard isWhole else { throw StoredRunError("\(path) is truncated or corrupt") }
      files.end()
    } catch {
      guard isDone else { throw error }
    }
    return isFound
  }

  /// FNV-1a of a file's text.
  private static func checksum(of path: String) throws(StoredRunError) -> UInt64 {
    var sum: UInt64 = 0
    _ = try ByteStream(path: path).read { sum = $0.fnv1a(after: sum) }
    return sum
  }
}
