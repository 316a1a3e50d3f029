/// How a fault ends a TCP connection at a write, while both programs keep running.
package enum ConnectionCut: String, Sendable, BitwiseCopyable {
  /// The whole write is lost.
  case reset, close
  /// Its first part arrives.
  case resetInside, closeInside

  package var isPartial: Bool { self == .resetInside || self == .closeInside }
  /// The same ending without any of the write.
  package var whole: ConnectionCut { self == .reset || self == .resetInside ? .reset : .close }
  package var fault: Fault { isPartial ? .cut : self == .reset ? .reset : .close }
}
