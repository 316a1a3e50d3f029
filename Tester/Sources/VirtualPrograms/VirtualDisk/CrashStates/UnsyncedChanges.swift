import EddyHistory

/// A copy of a disk's undo log. A crash state removes from it what survives, and a power loss discards the rest.
struct UnsyncedChanges {
  struct Entry {
    let inode: Inode
    var data: FileData
    var names: [Inode.DirentChange]
  }

  /// A name in a directory.
  private struct Name: Hashable {
    let directory: ObjectIdentifier
    let text: String
  }

  var entries: [Entry]
  let isStrict: Bool
  /// The number of the last change that ext4's journal has committed, and that of the last change.
  private(set) var committed: Int
  var last: Int

  init(_ journal: Ext4Journal) {
    entries = journal.unsynced.map { Entry(inode: $0, data: $0.data, names: $0.direntChanges) }
    (isStrict, committed, last) = (journal.isStrict, journal.committed, journal.last)
  }

  /// Makes everything durable that has been removed from this copy.
  func apply(to tree: DiskTree) {
    for entry in entries {
      entry.inode.data = entry.data
      let lost: Set<Int> = Set(entry.names.map(\.number))
      let kept: Set<Int> = Set(entry.inode.direntChanges.map(\.number)).subtracting(lost)
      tree.commitNames(of: entry.inode, numbered: kept)
    }
  }

  mutating func keepEverything() {
    for index in entries.indices {
      entries[index].data.write(upTo: last)
      entries[index].names = []
    }
  }

  /// Keeps the changes of names and sizes up to a number. On ext4, that includes the data that it writes early.
  mutating func keepJournal(upTo number: Int) {
    guard number > committed else { return }
    for index in entries.indices {
      entries[index].names.removeAll { $0.number <= number }
      if isStrict {
        entries[index].data.resize(upTo: number)
        continue
      }
      entries[index].data.commit(after: committed, upTo: number)
      if let early = entries[index].inode.earlyWrites.last(where: { $0.number <= number }) {
        entries[index].data.write(upTo: early.covered)
      }
    }
    committed = number
  }

  /// Keeps the data of all files, as far as the kept part of the journal has room for it.
  mutating func keepData() {
    for index in entries.indices { keepData(of: index, in: RangeSet(.everything)) }
  }

  mutating func keepData(of index: Int, in bytes: RangeSet<Int>) {
    entries[index].data.keep(bytes, growingUpTo: isStrict ? last : committed)
  }

  /// Keeps everything but a change of a name, and the later changes that build on it.
  mutating func keepEverything(butName number: Int) {
    let lost: Set<Int> = chain(from: number, isForward: true)
    let names: [[Inode.DirentChange]] = entries.map { $0.names.filter { lost.contains($0.number) } }
    keepEverything()
    for index in entries.indices { entries[index].names = names[index] }
  }

  /// Keeps a change of a name or a size, and the earlier changes that it builds on.
  mutating func keepOnly(_ number: Int) {
    let kept: Set<Int> = chain(from: number, isForward: false)
    for index in entries.indices {
      entries[index].names.removeAll { kept.contains($0.number) }
      if entries[index].data.changes.contains(where: { $0.number == number }) {
        entries[index].data.resize(upTo: number)
      }
    }
  }

  /// The changes of one name keep their order, and a new name needs its directory.
  private func chain(from number: Int, isForward: Bool) -> Set<Int> {
    var places: [Int: [Inode.Place]] = [:]
    for entry in entries {
      for change in entry.names where isForward ? change.number >= number : change.number <= number {
        places[change.number, default: []].append(Inode.Place(directory: entry.inode, name: change.name))
      }
    }
    func name(of place: Inode.Place) -> Name {
      Name(directory: ObjectIdentifier(place.directory), text: place.name)
    }
    var (numbers, names): (Set<Int>, Set<Name>) = ([], [])
    for (next, own) in places.sorted(by: { ($0.key < $1.key) == isForward })
    where next == number || own.contains(where: { names.contains(name(of: $0)) }) {
      numbers.insert(next)
      for place in own {
        names.insert(name(of: place))
        if !isForward { names.formUnion(sequence(first: place, next: \.directory.place).map(name)) }
      }
    }
    return numbers
  }
}
