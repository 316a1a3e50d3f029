// Declarations that hosts of version 0.3.0 may use for follower leases.

extension Raft {
  /// The same as ``hasPending(_:)``.
  @available(*, deprecated, message: "Followers hold no read leases. Use requestRead(at:).")
  public func mayHaveCommitted(_ condition: (Position, Batch) -> Bool) -> Bool { hasPending(condition) }
}

extension RaftMessage.Append {
  /// The engine never sets or reads it.
  @available(*, deprecated, message: "Followers hold no read leases.")
  public var grant: Int? {
    get { reserved }
    set { reserved = newValue }
  }

  /// Creates an append. The engine ignores `grant`.
  @available(*, deprecated, message: "Followers hold no read leases. Omit grant.")
  public init(
    previous: Position, entries: [Entry], commit: Int, stamp: Int, grant: Int?, confirmedRead: Int?,
    isQuiet: Bool
  ) {
    self.init(
      previous: previous, entries: entries, commit: commit, stamp: stamp, confirmedRead: confirmedRead,
      isQuiet: isQuiet)
    reserved = grant
  }
}
