package import EddyHistory
import EddyWire

extension History {
  /// Whether any transaction has a micro-operation of this name. O(length of the history).
  package func hasMicroOperation(_ name: String) -> Bool {
    // A completion has the steps of its invocation.
    let invocations = entries { $0.isClient && ($0.kind == .invoke || $0.partner == nil) }
    return invocations.contains { ($0.value ?? completion(of: $0)?.value)?.hasStep(name) == true }
  }
}

extension RawJSON {
  /// Whether it is a transaction with a micro-operation of this name.
  fileprivate func hasStep(_ name: String) -> Bool {
    guard bytes.containsString(name), case .array(let operations) = decoded() else { return false }
    return operations.contains { $0[0] == .string(name) }
  }
}

extension String.UTF8View {
  /// Whether a string of JSON with this text, which needs no escapes, may be among the bytes. A comparison of bytes:
  /// a long history has hundreds of megabytes of them.
  fileprivate func containsString(_ text: String) -> Bool {
    let sought = Array("\"\(text)\"".utf8)
    let isFound = withContiguousStorageIfAvailable { bytes in
      guard bytes.count >= sought.count else { return false }
      return (0...(bytes.count - sought.count)).contains { start in
        bytes[start] == sought[0] && (1..<sought.count).allSatisfy { bytes[start + $0] == sought[$0] }
      }
    }
    return isFound ?? true
  }
}
