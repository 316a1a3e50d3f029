import EddyRecords
package import EddyTiming
package import EddyWire

extension Message {
  /// Says that this is not the first reply to its request.
  package func sentenceOnSecondReply(at time: Instant) -> String {
    """
    \(source) replied more than once to a request from \(destination). The extra reply was `\(type)` at \
    \(time.seconds). Only the first reply counts.
    """
  }
}
