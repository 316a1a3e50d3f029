import EddyHistory

/// A part of a disk's unsynced changes that may survive a crash.
///
/// The number of all subsets is exponential. ``UnsyncedChanges/states`` lists a few for each change, because a bug in
/// the order of writes nearly always shows if one change is missing, or if one overtakes the others.
enum CrashState: Hashable {
  enum Contents { case none, zeros, all }

  case everything, nothing
  /// The changes of names and sizes up to a number, and the contents of all files.
  case journal(upTo: Int, Contents)
  /// Everything but the data of a file, which is given by its index among the entries.
  case withoutFile(Int)
  /// Everything but a part of a file's data.
  case without(Range<Int>, file: Int)
  /// Everything but the end of a file's last write.
  case cut(Range<Int>, file: Int)
  /// Only a page, and the part of the journal that it needs.
  case onlyPage(Range<Int>, file: Int, number: Int)
  /// POSIX permits these two, and ext4 does not.
  case withoutName(Int)
  case onlyChange(Int)
}

extension UnsyncedChanges {
  /// A crash state and the change that it varies.
  struct Candidate {
    let state: CrashState
    /// The number of later changes.
    var age: Int = 0
    /// Whether it singles out one page, file or name.
    var isSingle: Bool = false
  }

  static let sector: Int = 512
  /// The most pages of one write that get states of their own.
  private static let pageLimit: Int = 16

  /// The states that `--fault` numbers from 1, those of the newest change first.
  var states: [Candidate] {
    var changes: [(number: Int, file: Int, data: FileData.Change?)] = []
    for (index, entry) in entries.enumerated() {
      changes += entry.names.map { ($0.number, index, nil) }
      changes += entry.data.changes.filter { !$0.hasFailed }.map { ($0.number, index, $0) }
    }
    changes.sort { $0.number > $1.number }
    var all: [Candidate] = [Candidate(state: .everything), Candidate(state: .nothing)]
    var known: Set<CrashState> = []
    var grown: Set<Int> = []
    for (age, (number, file, data)) in changes.enumerated() {
      func add(_ states: [CrashState], isSingle: Bool = false) {
        for state in states where known.insert(state).inserted {
          all.append(Candidate(state: state, age: age, isSingle: isSingle))
        }
      }
      let write: FileData.Change? = data?.size == nil ? data : nil
      if let write, age == 0 { add(Self.cuts(of: write.range).map { .cut($0, file: file) }) }
      if number > committed, write.map({ $0.grows && grown.insert(file).inserted }) ?? true {
        add([.journal(upTo: number, .none), .journal(upTo: number, .zeros), .journal(upTo: number - 1, .all)])
      }
      guard let write else {
        if isStrict {
          add([.onlyChange(number)] + (data == nil ? [.withoutName(number)] : []), isSingle: true)
        }
        continue
      }
      add([.withoutFile(file)], isSingle: true)
      for page in Self.pages(of: write.range) where !known.contains(.without(page, file: file)) {
        add([.without(page, file: file), .onlyPage(page, file: file, number: number)], isSingle: true)
      }
    }
    return all
  }

  /// What is missing of a write that ends after its first sector, or before its last.
  private static func cuts(of range: Range<Int>) -> [Range<Int>] {
    let ends: [Int] = [range.lowerBound + sector, range.upperBound - 1].map { $0 / sector * sector }
    return ends.filter { $0 > range.lowerBound && $0 < range.upperBound }.map { $0..<range.upperBound }
  }

  private static func pages(of range: Range<Int>) -> [Range<Int>] {
    let (first, count) = (range.lowerBound / Range.pageSize, range.pages.count / Range.pageSize)
    let indices: [Int] =
      count <= pageLimit ? Array(0..<count) : (0..<pageLimit).map { $0 * (count - 1) / (pageLimit - 1) }
    return indices.map { (first + $0) * Range.pageSize }.map { $0..<$0 + Range.pageSize }
  }

  /// The changes that a crash in this state discards.
  func lost(in state: CrashState) -> UnsyncedChanges {
    var rest: UnsyncedChanges = self
    switch state {
    case .everything: rest.keepEverything()
    case .nothing: break
    case .journal(let number, let contents):
      rest.keepJournal(upTo: number)
      if contents == .all { rest.keepData() }
      for index in entries.indices where contents == .zeros { rest.keepData(of: index, in: RangeSet()) }
    case .withoutFile(let file):
      rest.keepJournal(upTo: last)
      let own: FileData = isStrict ? entries[file].data : rest.entries[file].data
      rest.keepEverything()
      rest.entries[file].data = own
    case .without(let range, let file): rest.keepEverything(but: range, of: file)
    case .cut(let range, let file):
      rest.keepJournal(upTo: last)
      var own: FileData = rest.entries[file].data
      own.keep(allBut: range)
      rest.keepEverything()
      rest.entries[file].data = own
    case .onlyPage(let page, let file, let number):
      if !entries[file].data.isOverwrite(page, number: number) {
        if isStrict { rest.entries[file].data.resize(upTo: number) } else { rest.keepJournal(upTo: number) }
      }
      rest.keepData(of: file, in: RangeSet(page))
    case .withoutName(let number): rest.keepEverything(butName: number)
    case .onlyChange(let number): rest.keepOnly(number)
    }
    return rest
  }

  private mutating func keepEverything(but range: Range<Int>, of file: Int) {
    keepJournal(upTo: last)
    keepData(of: file, in: RangeSet(.everything).subtracting(RangeSet(range)))
    let own: FileData = entries[file].data
    keepEverything()
    entries[file].data = own
  }
}
