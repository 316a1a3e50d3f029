import CEddyVirtualProcess
import EddyEventLoop
import EddyProcess

/// Keeps what programs have overwritten or removed, as long as a power loss may bring it back. It is a directory beside
/// the node's, which is made when it is needed.
final class UndoStore {
  /// Bytes that a file had. They are forgotten with this object.
  final class Bytes {
    fileprivate enum Place {
      case memory([UInt8])
      case overflow(offset: Int)
    }

    /// Their place in the file.
    let range: Range<Int>
    private let place: Place
    private let undoStore: UndoStore

    fileprivate init(_ range: Range<Int>, _ place: Place, in undoStore: UndoStore) {
      (self.range, self.place, self.undoStore) = (range, place, undoStore)
    }

    deinit {
      switch place {
      case .memory: undoStore.bytesInMemory -= range.count
      case .overflow(let offset):
        let pages = (offset..<offset + range.count).pages
        undoStore.bytesInFile -= pages.count
        try? undoStore.overflow?.clear(pages)
      }
    }

    /// Writes those within a part back.
    func restore(_ part: Range<Int>, in file: inout some UndoTarget) throws(Errno) {
      let part = range.clamped(to: part)
      guard !part.isEmpty else { return }
      let start = part.lowerBound - range.lowerBound
      let bytes =
        switch place {
        case .memory(let bytes): Array(bytes[start..<start + part.count])
        case .overflow(let offset):
          undoStore.overflow?.read(offset + start..<offset + start + part.count) ?? []
        }
      try file.write(bytes, at: part.lowerBound)
    }
  }

  /// The most old bytes of a node in memory. More go to a file.
  static let memoryLimit = 8 << 20

  let path: String
  private(set) var bytesInMemory = 0
  private(set) var bytesInFile = 0
  private var overflow: RealFile?
  private var overflowEnd = 0
  /// The number of names that it has given out.
  private var names = 0

  init(_ path: String) { self.path = path }

  /// Removes the files and directories that are in it.
  func empty() {
    if names > 0 { try? FileSystem.removeTree(path) }
    names = 0
  }

  /// A name that nothing in it has.
  func newName() throws(Errno) -> String {
    if names == 0 { try FileSystem.makeDirectories(path) }
    names += 1
    return String(names)
  }

  func newFile() throws(Errno) -> RealFile { try RealFile(namelessAt: "\(path)/\(try newName())") }

  /// Gives a file a name here. Returns its path.
  func keep(fileAt other: String) throws(Errno) -> String {
    let kept = "\(path)/\(try newName())"
    try FileSystem.hardLink(kept, to: other)
    return kept
  }

  /// Copies what is not zeros in a part of a file.
  func keep(_ range: Range<Int>, of file: RealFile) throws(Errno) -> [Bytes] {
    try file.differences(in: range).map { part throws(Errno) in
      guard bytesInMemory + part.count > Self.memoryLimit else {
        bytesInMemory += part.count
        return Bytes(part, .memory(file.read(part)), in: self)
      }
      if overflow == nil { overflow = try newFile() }
      let offset = overflowEnd
      try overflow?.write(file.read(part), at: offset)
      overflowEnd += (0..<part.count).pages.count
      bytesInFile += overflowEnd - offset
      return Bytes(part, .overflow(offset: offset), in: self)
    }
  }
}
