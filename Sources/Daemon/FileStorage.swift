import CEddyStorage
import EddyEventLoop
import EddyNode
import EddyTiming

/// A node's disk as a directory with one file, `log`, in the format of ``RecordLog``.
///
/// All calls run on the caller's thread and wait for the device. During a sync the loop does nothing else. In
/// return there is only one thread, and what arrives meanwhile shares the next sync.
///
/// **Order.** Records are written at the file's end, then fdatasync makes them durable. A snapshot is written to
/// `log.new` with the records that it keeps, made durable, renamed to `log`, and the directory is synced: a crash
/// leaves the old file or the new one.
///
/// **A failed sync** ends the use of the disk. The kernel may go on showing bytes that it could not write, and the next
/// sync succeeds without them. So a log that does not end with a mark is written anew when it is opened.
///
/// **Without syncs,** the files survive a kill, but not a power loss. Appends then get no marks.
///
/// **One process.** The directory is locked while this object lives.
final class FileStorage {
  /// The reason why the disk cannot be used from now on: a clause in words.
  struct Failure: Error {
    let reason: String
  }

  /// The time to wait for the lock. The kernel releases the lock of a killed process some time after the
  /// signal, so a node that is started again at once has to wait for it.
  private static let lockTimeout = Duration.seconds(2)
  private static let lockInterval = Duration.milliseconds(5)

  private static let name = "log"
  private static let newName = "log.new"

  /// The data found on the disk, to be handed to the node.
  let recovered: RecoveredStorage
  /// The number of fdatasyncs since the disk was opened.
  private(set) var syncCount = 0
  /// The length of an interrupted write at the end of the file, in bytes, which was cut off.
  let tornBytes: Int

  private let path: String
  private let device: Device
  private let directory: Descriptor
  private var file: Descriptor
  private var log: RecordLog
  /// The operations that are not in the file, in order. Not empty only while the disk is full.
  private var pending: [StorageOperation] = []
  /// Whether the file has bytes that are not durable.
  private var isDirty = false

  /// Opens the disk in the directory `path`, and reads it. Creates the directory and its missing parents.
  init(_ path: String, syncs: Bool = true) throws(Failure) {
    self.path = path
    device = Device(syncs: syncs)
    directory = try Self.openDirectory(path, on: device)
    do throws(Errno) {
      // Left behind by an interrupted replacement of the log.
      try Self.remove(Self.newName, in: directory)
      file = try Self.openOrCreate(in: directory, on: device)
    } catch {
      throw Failure(reason: "cannot open \(path)/\(Self.name): \(error)")
    }
    let contents = try Self.read(file, path)
    (recovered, log, tornBytes) = (contents.recovered, contents.log, contents.tornBytes)
    do throws(Errno) {
      try makeDurable(isMarked: contents.isDurable)
    } catch {
      throw Failure(reason: "cannot sync \(path)/\(Self.name): \(error)")
    }
  }

  /// Makes what was read durable: the node is about to rely on it.
  private func makeDurable(isMarked: Bool) throws(Errno) {
    if isMarked, (try? device.sync(file: file)) != nil {
      return try device.sync(directory: directory)
    }
    do throws(Errno) {
      return try replaceFile(recovered.snapshot, recovered.records)
    } catch {
      guard error.isFullDisk else { throw error }
    }
    // There is no room for a second file. The same bytes are written in their place.
    try Errno.check(eddy_storage_truncate(file.number, Int64(log.length)))
    try Self.write(try Self.contents(of: file), to: file, at: 0)
    try device.sync(file: file)
    try device.sync(directory: directory)
    markSynced()
  }

  /// Carries out a node's operations in order. If the work has a sync, everything so far is durable on
  /// return. A sync with nothing to write makes no system call.
  ///
  /// Returns an error if the disk is full. What could not be written is kept, and the next sync tries again.
  /// Throws if the disk cannot be used any more. A sync that the device refuses is never repeated, because
  /// the kernel may have dropped what it could not write.
  func carryOut(_ work: StorageWork) throws(Failure) -> StorageError? {
    let isFull = !pending.isEmpty
    pending += work.operations
    if isFull, work.sync == nil { return nil }
    do throws(Errno) {
      try writePending()
    } catch  where error.isFullDisk {
      try cutOff()
      return StorageError("cannot write \(path)/\(Self.name): \(error)")
    } catch {
      throw Failure(reason: "cannot write \(path)/\(Self.name): \(error)")
    }
    guard work.sync != nil, isDirty else { return nil }
    do throws(Errno) {
      try device.sync(file: file)
    } catch {
      throw Failure(reason: "cannot sync \(path)/\(Self.name): \(error)")
    }
    syncCount += 1
    isDirty = false
    markSynced()
    return nil
  }

  /// Writes behind what is durable that it is. Without the mark a later reader knows less, so a failure does not matter.
  private func markSynced() {
    guard device.syncs, log.length > RecordLog.headerLength else { return }
    var next = log
    var mark: [UInt8] = []
    next.markSynced(in: &mark)
    do throws(Errno) { try Self.write(mark, to: file, at: log.length) } catch { return }
    log = next
  }
}

// MARK: - Opening

extension FileStorage {
  private static func openDirectory(_ path: String, on device: Device) throws(Failure) -> Descriptor {
    do throws(Errno) {
      try makeDirectory(path, on: device)
      let directory = Descriptor(owning: try Errno.check(eddy_storage_open_directory(path)))
      if try lock(directory) { return directory }
    } catch {
      throw Failure(reason: "cannot open the data directory \(path): \(error)")
    }
    throw Failure(reason: "another process uses the data directory \(path)")
  }

  /// Creates the directory and its parents if they are missing, and makes its entry in its parent durable: whoever created it
  /// may not have.
  private static func makeDirectory(_ path: String, on device: Device) throws(Errno) {
    var parent = path[...]
    while parent.last == "/" { parent.removeLast() }
    parent = parent.lastIndex(of: "/").map { parent[...$0] } ?? "."
    var result = eddy_storage_make_directory(path)
    if result == -Errno.noSuchFile.code, parent != ".", parent.count < path.count {
      try makeDirectory(String(parent), on: device)
      result = eddy_storage_make_directory(path)
    }
    var isNew = true
    do throws(Errno) { try Errno.check(result) } catch .fileExists {
      isNew = false
    }
    do throws(Errno) {
      let directory = Descriptor(owning: try Errno.check(eddy_storage_open_directory(String(parent))))
      try device.sync(directory: directory)
    } catch  where !isNew && error == .permissionDenied {
      // A parent that this process may not read is its owner's to make durable.
    }
  }

  /// Locks the directory. Returns false if another process holds the lock for all of ``lockTimeout``.
  private static func lock(_ directory: borrowing Descriptor) throws(Errno) -> Bool {
    let deadline = System.monotonicNow + lockTimeout
    while true {
      do throws(Errno) {
        try Errno.check(eddy_storage_lock(directory.number))
        return true
      } catch .wouldBlock {
        if System.monotonicNow >= deadline { return false }
        try Errno.check(eddy_storage_sleep(Int64(lockInterval.nanoseconds)))
      }
    }
  }

  private static func remove(_ name: String, in directory: borrowing Descriptor) throws(Errno) {
    do throws(Errno) {
      try Errno.check(eddy_storage_remove(directory.number, name))
    } catch .noSuchFile {
      // There is nothing to remove.
    }
  }

  private static func openOrCreate(in directory: borrowing Descriptor, on device: Device) throws(Errno)
    -> Descriptor
  {
    do throws(Errno) {
      return Descriptor(owning: try Errno.check(eddy_storage_open(directory.number, name)))
    } catch .noSuchFile {
      var bytes: [UInt8] = []
      _ = RecordLog(generation: 1, to: &bytes)
      return try create(bytes, in: directory, on: device)
    }
  }

  private static func read(_ file: borrowing Descriptor, _ path: String) throws(Failure) -> RecordLog.Contents
  {
    let bytes: [UInt8]
    do throws(Errno) {
      bytes = try contents(of: file)
    } catch {
      throw Failure(reason: "cannot read \(path)/\(name): \(error)")
    }
    do throws(RecordLog.Damage) {
      return try RecordLog.read(bytes)
    } catch {
      throw Failure(reason: "cannot use \(path)/\(name): \(error)")
    }
  }

  private static func contents(of file: borrowing Descriptor) throws(Errno) -> [UInt8] {
    let length = Int(try Errno.check(eddy_storage_length(file.number)))
    var bytes = [UInt8](repeating: 0, count: length)
    var count = 0
    while count < length {
      let moved = bytes.withUnsafeMutableBytes {
        eddy_storage_read_at(file.number, $0.baseAddress! + count, length - count, Int64(count))
      }
      if try Errno.check(moved) == 0 { break }
      count += Int(moved)
    }
    return Array(bytes.prefix(count))
  }
}

// MARK: - Writing

extension FileStorage {
  /// Writes all pending operations to the file. Those that fail stay pending.
  private func writePending() throws(Errno) {
    // Operations before the last snapshot need not be written: the snapshot replaces them.
    if let last = pending.lastIndex(where: { if case .replaceAll = $0 { true } else { false } }),
      case .replaceAll(let snapshot, let records) = pending[last]
    {
      try replaceFile(snapshot, records)
      pending.removeFirst(last + 1)
    }
    guard !pending.isEmpty else { return }
    var next = log
    var bytes: [UInt8] = []
    for case .append(let record) in pending { next.append(record, to: &bytes) }
    try Self.write(bytes, to: file, at: log.length)
    isDirty = true
    log = next
    pending.removeAll()
  }

  private func replaceFile(_ snapshot: [UInt8]?, _ records: [[UInt8]]) throws(Errno) {
    var bytes: [UInt8] = []
    let next = RecordLog(generation: log.generation + 1, snapshot: snapshot, records: records, to: &bytes)
    file = try Self.create(bytes, in: directory, on: device)
    syncCount += 1
    log = next
    isDirty = false
    try device.sync(directory: directory)
  }

  /// Writes a new file, makes it durable, renames it to the log's name, and returns it open. The directory is not synced.
  private static func create(_ bytes: [UInt8], in directory: borrowing Descriptor, on device: Device)
    throws(Errno) -> Descriptor
  {
    let file = Descriptor(owning: try Errno.check(eddy_storage_create(directory.number, newName)))
    do throws(Errno) {
      try write(bytes, to: file, at: 0)
      try device.sync(file: file)
      try Errno.check(eddy_storage_rename(directory.number, newName, name))
    } catch {
      try? remove(newName, in: directory)
      throw error
    }
    return file
  }

  private static func write(_ bytes: [UInt8], to file: borrowing Descriptor, at offset: Int) throws(Errno) {
    var count = 0
    while count < bytes.count {
      let moved = bytes.withUnsafeBytes {
        eddy_storage_write_at(
          file.number, $0.baseAddress! + count, bytes.count - count, Int64(offset + count))
      }
      count += Int(try Errno.check(moved))
    }
  }

  /// Cuts off what an unsuccessful write has left behind.
  private func cutOff() throws(Failure) {
    do throws(Errno) {
      try Errno.check(eddy_storage_truncate(file.number, Int64(log.length)))
    } catch {
      throw Failure(reason: "cannot cut \(path)/\(Self.name): \(error)")
    }
  }
}

/// The calls that wait for the device.
private struct Device {
  let syncs: Bool

  func sync(file: borrowing Descriptor) throws(Errno) {
    if syncs { try Errno.check(eddy_storage_sync_data(file.number)) }
  }

  /// Makes a directory's entries durable. Some file systems have no such call, and answer EINVAL.
  func sync(directory: borrowing Descriptor) throws(Errno) {
    guard syncs else { return }
    let result: Int32 = eddy_storage_sync_directory(directory.number)
    if result != -EDDY_STORAGE_EINVAL { try Errno.check(result) }
  }
}

extension Errno {
  /// Whether the file system or the user's quota has no room.
  fileprivate var isFullDisk: Bool { self == .noSpace || code == EDDY_STORAGE_EDQUOT }
}
