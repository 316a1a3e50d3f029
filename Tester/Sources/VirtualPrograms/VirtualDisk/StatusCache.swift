import CEddyVirtualProcess

/// The results of stat(2) that the processes of a node can replace without a stop. See `eddy_status.h`.
package final class StatusCache {
  package let memory: UnsafeMutableRawPointer

  /// - Parameter memory: Must stay mapped while the cache exists.
  package init(memory: UnsafeMutableRawPointer) { self.memory = memory }

  /// The number of calls that have used the cache, with or without a hit. At 63, the next call stops in the tracer.
  package var callCount: Int {
    get { Int(memory.load(as: UInt8.self)) }
    set { memory.storeBytes(of: newValue, as: Int.self) }
  }

  func insert(real: [UInt8], shown: [UInt8], of file: FileID) {
    entry(of: file).copyMemory(from: real, byteCount: real.count)
    (entry(of: file) + Int(EDDY_STATUS_ENTRY_SIZE) / 2).copyMemory(from: shown, byteCount: shown.count)
  }

  /// No real result has the device -1.
  func remove(_ file: FileID) { entry(of: file).storeBytes(of: -1, as: Int.self) }

  private func entry(of file: FileID) -> UnsafeMutableRawPointer {
    let hash: UInt64 = file.device &* UInt64(EDDY_STATUS_DEVICE_FACTOR) &+ file.number
    return memory + Int(EDDY_PAGE_SIZE) + Int(hash % UInt64(EDDY_STATUS_ENTRY_COUNT))
      * Int(EDDY_STATUS_ENTRY_SIZE)
  }
}
