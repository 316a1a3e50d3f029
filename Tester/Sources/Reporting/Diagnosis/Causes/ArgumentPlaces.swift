import EddyHistory
import EddyNetwork
import EddyWire

/// Learns where the requests of nodes have the argument of the operation that they are made for. Elsewhere the same number
/// may be a sequence number or a term.
final class ArgumentPlaces {
  private let layout: MessageLayout
  private let places: Set<MessageLayout.Place>

  private static let limit = (operations: 200, callsOfEach: 16)

  /// - Complexity: O(operations). It reads only the requests of the first ones.
  init(_ history: History, _ calls: RemoteCalls) {
    let writes = history.clientEntries.lazy.filter {
      $0.kind == .invoke && $0.value != nil && !["read", "poll"].contains($0.function)
    }
    let samples: [(argument: Set<String>, requests: [MessageRecord])] = writes.prefix(Self.limit.operations)
      .map { write in
        let made: [RemoteCalls.Call] = calls.made(by: write.node ?? "", during: history.time(of: write.index))
        return (
          Set(write.value?.decoded().plainTexts ?? []), made.prefix(Self.limit.callsOfEach).map(\.request)
        )
      }
    let layout = MessageLayout(samples: samples.flatMap(\.requests))
    // By place: the operations that had a part of their argument there, minus those that had only something else.
    var votes: [MessageLayout.Place: Int] = [:]
    for (argument, requests) in samples {
      var matches: [MessageLayout.Place: Bool] = [:]
      for request in requests {
        layout.visit(request) { place, _, scalar in
          matches[place] = matches[place] == true || argument.contains(scalar.plainText ?? "")
        }
      }
      votes.merge(matches.mapValues { $0 ? 1 : -1 }, uniquingKeysWith: +)
    }
    self.layout = layout
    places = Set(votes.filter { $0.value > 0 }.keys)
  }

  /// Whether a request has a text in a place for arguments.
  func has(_ text: String, in request: MessageRecord) -> Bool {
    var isFound: Bool = false
    layout.visit(request) { place, _, scalar in
      if scalar.plainText == text, places.contains(place) { isFound = true }
    }
    return isFound
  }
}
