import EddyEventLoop
import EddyRun

/// The content of a file as pages in a ``BlobFile``.
struct FilePages: UndoTarget {
  private static let pageSize: Int = Range.pageSize

  private let blobs: BlobFile
  private(set) var size: Int = 0
  /// By their indices. The others contain only zeros.
  private var pages: [Int: BlobID] = [:]
  private var edited: [Int: [UInt8]] = [:]

  init(in blobs: BlobFile) { self.blobs = blobs }

  init(_ id: BlobID, in blobs: BlobFile) {
    self.blobs = blobs
    let numbers: [Int] = blobs.numbers(of: id)
    size = numbers[numbers.count - 1]
    for index in stride(from: 1, to: numbers.count, by: 2) { pages[numbers[index - 1]] = numbers[index] }
  }

  /// Equal contents have the same ID.
  mutating func save() throws(Errno) -> BlobID {
    try flush()
    return try blobs.add(numbers: pages.sorted { $0.key < $1.key }.flatMap { [$0.key, $0.value] } + [size])
  }

  private mutating func flush() throws(Errno) {
    for (index, bytes) in edited.sorted(by: { $0.key < $1.key }) {
      pages[index] = bytes.allSatisfy { $0 == 0 } ? nil : try blobs.add(bytes)
    }
    edited = [:]
  }

  /// Takes the size of a real file, and its bytes in some ranges.
  mutating func update(from file: RealFile, in ranges: RangeSet<Int>) throws(Errno) {
    resize(to: file.size)
    for range in ranges.ranges.map({ $0.clamped(to: 0..<size) }) {
      clear(range)
      for part in file.differences(in: range) {
        write(file.read(part), at: part.lowerBound)
        try flush()
      }
    }
  }

  func write(into file: RealFile) throws(Errno) {
    for (index, id) in pages.sorted(by: { $0.key < $1.key }) {
      try file.write(blobs.bytes(of: id), at: index * Self.pageSize)
    }
    try file.resize(to: size)
  }

  var bytes: [UInt8] { Array(indices(of: 0..<size).flatMap(page).prefix(size)) }

  mutating func write(_ bytes: [UInt8], at offset: Int) {
    let range: Range<Int> = offset..<offset + bytes.count
    for index in indices(of: range) {
      let start: Int = index * Self.pageSize
      let part: Range<Int> = range.clamped(to: start..<start + Self.pageSize)
      var own: [UInt8] = page(index)
      own[part.lowerBound - start..<part.upperBound - start] =
        bytes[part.lowerBound - offset..<part.upperBound - offset]
      edited[index] = own
    }
    size = max(size, range.upperBound)
  }

  mutating func clear(_ range: Range<Int>) {
    let all: Range<Int> = indices(of: range)
    // A sparse file may have far fewer pages than the range.
    let used: [Int] =
      all.count > pages.count ? (Array(pages.keys) + edited.keys).filter(all.contains) : Array(all)
    for index in used {
      let part: Range<Int> = range.clamped(to: index * Self.pageSize..<min(size, (index + 1) * Self.pageSize))
      if part.count == Self.pageSize {
        (pages[index], edited[index]) = (nil, nil)
      } else {
        write([UInt8](repeating: 0, count: part.count), at: part.lowerBound)
      }
    }
  }

  mutating func resize(to new: Int) {
    if new < size { clear(new..<size) }
    size = new
  }

  private func indices(of range: Range<Int>) -> Range<Int> {
    range.isEmpty ? 0..<0 : range.lowerBound / Self.pageSize..<range.pages.upperBound / Self.pageSize
  }

  private func page(_ index: Int) -> [UInt8] {
    edited[index] ?? pages[index].map(blobs.bytes) ?? [UInt8](repeating: 0, count: Self.pageSize)
  }
}
