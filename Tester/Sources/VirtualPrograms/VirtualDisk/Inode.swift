import CEddyVirtualProcess
import EddyHistory
import EddyProcess
import EddyRun
import EddyTiming

/// A file or a directory of a simulated disk, with its changes that the disk does not have.
final class Inode {
  /// A name in a directory.
  struct Place {
    let directory: Inode
    let name: String
  }

  /// A change of a directory's entry. A renaming is two with one number.
  struct DirentChange {
    let number: Int
    let time: Instant
    let name: String
    /// What the name meant before, and what it means since.
    let old, new: Inode?
    /// How it is told if it is lost; nil for the half of a renaming that frees a name.
    let kind: LostChange.Kind?
    var formerName: String?
  }

  /// ext4 begins to write a file at once that replaces another, or was emptied and is closed. A commit has its size. It has the data
  /// only if it begins after the writing has ended: until then the blocks count as zeros.
  struct EarlyWrite {
    /// The number of the last change that is written, and that of the change of the journal that waits for a commit.
    let covered: Int
    var number: Int
    let end: Instant
  }

  /// A file that programs have mapped for writing, and a copy of it as it was at a time.
  struct Mapping {
    let file: RealFile
    let copy: RealFile
    var time: Instant
  }

  /// The content that a ``SnapshotWriter`` has last read, and the parts that have changed since.
  struct Saved {
    let pages: FilePages
    let id: BlobID
    var changed = RangeSet<Int>()
  }

  /// As it was when the disk last met it by a name.
  var status: FileStatus
  /// The name that it got last; nil for the node's directory, and for a file that never had one.
  var place: Place?
  /// The numbers of the change that made it, and of its last one.
  let birth: Int
  var lastChange: Int
  /// The last change that gave it a new time of change, which ext4's journal has to commit.
  var stamp: (number: Int, time: Instant)?

  var data: FileData
  var earlyWrites: [EarlyWrite] = []
  var mapping: Mapping?
  var saved: Saved?
  var wasSynced = false
  var wasMoved = false
  var wasMapped: Bool = false
  /// The descriptors that were open when a sync failed, and have not reported it.
  var uninformed: [OpenDescriptor] = []

  var direntChanges: [DirentChange] = []
  /// The number of entry changes that have taken a name from it.
  var formerNames = 0
  /// Whether it has no name left, and the path in the undo store of such a file.
  var isRemoved = false
  var keptPath: String?
  /// Whether the paths below it are told as absolute ones.
  var isRootOfService = false
  /// Whether they are told from here on.
  var isWorkingDirectory: Bool = false

  /// - Parameter birth: The number of the change that makes it; 0 if the disk has it.
  init(_ status: FileStatus, at place: Place?, birth: Int = 0) {
    (self.status, self.place, self.birth, lastChange) = (status, place, birth, birth)
    data = FileData(size: status.isRegular ? Int(status.size) : 0)
  }

  var isUnsynced: Bool { !data.changes.isEmpty || !direntChanges.isEmpty }

  /// Its path below the node's directory, for people.
  var title: String { place?.title ?? "" }
}

extension Inode.Place {
  var title: String {
    directory.isWorkingDirectory || directory.place == nil && !directory.isRootOfService
      ? name : "\(directory.title)/\(name)"
  }
}

/// Inodes in the order in which they were added, each once.
struct InodeList: Sequence {
  private var list: [Inode] = []
  private var members: Set<ObjectIdentifier> = []

  var isEmpty: Bool { list.isEmpty }

  func makeIterator() -> [Inode].Iterator { list.makeIterator() }

  mutating func add(_ inode: Inode) {
    if members.insert(ObjectIdentifier(inode)).inserted { list.append(inode) }
  }

  mutating func keep(where isKept: (Inode) -> Bool) {
    list.removeAll { !isKept($0) && members.remove(ObjectIdentifier($0)) != nil }
  }

  /// Removes the last ones until one is to be kept.
  mutating func trim(until isKept: (Inode) -> Bool) {
    while let last = list.last, !isKept(last) { members.remove(ObjectIdentifier(list.removeLast())) }
  }
}
