import EddyTiming

/// Where the entries of a history came from, so that an explanation can point back to the input.
///
/// It is not part of `history.jsonl`, so it does not change a run's digest.
package struct HistorySource: Sendable {
  /// A line of an input file.
  package struct Place: Sendable, Equatable {
    /// An index of ``HistorySource/files``.
    package let file: Int32
    /// Counted from 1.
    package let line: Int32

    package init(file: Int, line: Int) {
      self.file = Int32(clamping: file)
      self.line = Int32(clamping: line)
    }
  }

  package var files: [String] = []
  /// By entry. Empty unless the history was read from the user's files.
  package var places: [Place] = []
  /// By a client's first process number: the client's name in the input, if that is not the same number.
  package var clientNames: [Int: String] = [:]
  /// The unit in which timestamps were read, if neither they nor `--time-unit` say which unit they have.
  package var assumedTimeUnit: TimeUnit?

  package init() {}

  package var isEmpty: Bool { places.isEmpty && clientNames.isEmpty }

  /// Such as `ops.jsonl:7`.
  package func text(of place: Place) -> String { "\(files[Int(place.file)]):\(place.line)" }
}

extension History {
  /// The client that wrote an entry, as the number of its first process. A client continues as a new process after an
  /// operation with an unknown outcome. O(1).
  package func client(of index: Int) -> Int {
    if let first = entryLabels[outline(of: index).label].firstProcess { return first }
    guard case .client(let number) = process(of: index) else {
      preconditionFailure("the nemesis is no client")
    }
    return number
  }

  /// A client as its own lines call it, such as "process 3" or "process worker-a".
  package func name(ofClient client: Int) -> String {
    "process \(source.clientNames[client]?.shortened(to: 80) ?? String(client))"
  }

  /// The name of the client that wrote an entry.
  package func clientName(of index: Int) -> String { name(ofClient: client(of: index)) }

  /// The file and line of an entry, such as `ops.jsonl:7`; nil if they are not known.
  package func place(of index: Int) -> String? {
    index < source.places.count ? source.text(of: source.places[index]) : nil
  }

  /// False for a file without timestamps. Explanations then mention no times.
  package var hasTimes: Bool {
    source.places.isEmpty || isEmpty || outline(of: count - 1).time.nanoseconds != 0
  }
}
