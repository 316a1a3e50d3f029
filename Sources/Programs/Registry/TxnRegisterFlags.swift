public import EddyNode
import EddyWorkloads

/// The flags of `eddy-node txn-rw-register`.
public struct TxnRegisterFlags: WorkloadFlags {
  public static let workload = "txn-rw-register"
  public static let abstract = "Transactions over registers, available during partitions."
  public static let example = "--window 100"

  private static let window = NodeFlag.window(TxnRegister.defaultWindow)
  public static let flags = [window]

  private let window: Duration

  public init(_ values: FlagValues) { window = values.duration(Self.window) ?? TxnRegister.defaultWindow }

  /// A write in memory may be lost with its node, which read-atomic allows. A stronger model is not possible
  /// while every node answers during a partition.
  public var promise: NodePromise {
    var promise = NodePromise(consistencyModel: "read-atomic", isDurable: true)
    (promise.isDiskOptional, promise.isSafeWithoutDisk) = (true, true)
    return promise
  }

  public func makeHandler() -> any Handler { TxnRegister(window: window) }
}
