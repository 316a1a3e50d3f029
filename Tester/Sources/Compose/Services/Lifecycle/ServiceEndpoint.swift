/// A container's place in the network. DNS lists only attached containers.
package enum ServiceEndpoint: Sendable, BitwiseCopyable {
  /// At its own address, or at the first free one if it has none.
  case attached
  /// At an address that no container has had.
  case attachedAtNewAddress
  /// It is not running, and keeps its address.
  case detached
  /// Its address is free.
  case removed
}
