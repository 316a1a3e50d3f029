/// The reason why bytes are no message or no record.
public struct RaftDecodingError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The number of bytes before the place that is wrong.
  public let offset: Int
  /// A clause without a full stop, such as `the bytes end too early`.
  public let reason: String

  /// The reason and the place, such as `the bytes end too early, at byte 7`.
  public var description: String { "\(reason), at byte \(offset)" }
}
