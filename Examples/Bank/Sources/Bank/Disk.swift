/// A node's stable storage: records in their order.
///
/// After a crash it has the records of the last sync, and perhaps some of those that followed, whole and without a gap.
public protocol Disk: Sendable {
  func read() throws -> [[UInt8]]
  mutating func append(_ record: [UInt8]) throws
  /// Replaces all records in one step, as by a new file that is synced and then renamed.
  mutating func replaceAll(with records: [[UInt8]]) throws
  /// Returns when all that was written is durable.
  mutating func sync() throws
}

/// A disk for tests and demonstrations. `MemoryDisk(disk.read())` is what a crash leaves of it.
public struct MemoryDisk: Disk {
  private var written: [[UInt8]]
  private var durable: [[UInt8]]

  public init(_ records: [[UInt8]] = []) { (written, durable) = (records, records) }

  public func read() -> [[UInt8]] { durable }
  public mutating func append(_ record: [UInt8]) { written.append(record) }
  public mutating func replaceAll(with records: [[UInt8]]) { written = records }
  public mutating func sync() { durable = written }
}
