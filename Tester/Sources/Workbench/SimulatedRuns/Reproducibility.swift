package import EddyHistory
package import EddyNode

/// Whether another run of the same programs from the same seed gives the same messages, as far as this run can tell.
///
/// Runs of Eddy's own nodes always do: those nodes are objects of the simulator.
package struct Reproducibility: Equatable, Sendable {
  /// The reasons why the run depended on more than the seed, with the number of times.
  package private(set) var reasons: [(text: String, count: Int)] = []
  /// The requests of programs that were refused, in words. They make no difference between two runs.
  package private(set) var remarks: [String] = []
  /// The remarks as sentences, with their subjects.
  package private(set) var notes: [Diagnostic] = []
  /// The executables that ran, in the order of their first starts, with their lengths in bytes. With other versions the seed gives another run.
  package var executables: [(path: String, length: Int)] = []
  /// What else must be the same, in words: images, and variables that a Compose file uses.
  package var inputs: [String] = []

  package init() {}

  package var isCertain: Bool { reasons.isEmpty }

  package mutating func add(reason text: String) {
    if let index = reasons.firstIndex(where: { $0.text == text }) {
      reasons[index].count += 1
    } else {
      reasons.append((text, 1))
    }
  }

  package mutating func add(remark text: String, about subject: String) {
    guard !remarks.contains(text) else { return }
    remarks.append(text)
    let period: String = text.hasSuffix(".") ? "" : "."
    notes.append(Diagnostic.note(.virtualTime, "Virtual time: \(text)\(period)", about: subject))
  }

  package static func == (a: Self, b: Self) -> Bool {
    a.reasons.elementsEqual(b.reasons, by: ==) && a.remarks == b.remarks
  }
}

extension Reproducibility: CustomStringConvertible {
  /// `yes`, or `no: ` and the reasons.
  package var description: String { doubts.map { "no: \($0)" } ?? "yes" }

  /// The reasons in one text; nil if there are none.
  package var doubts: String? {
    guard !reasons.isEmpty else { return nil }
    return reasons.map { $0.count == 1 ? $0.text : "\($0.text) (\($0.count) times)" }.joined(separator: "; ")
  }
}

extension Reproducibility {
  /// What must be the same elsewhere for the seed to give this run; nil if no executable ran. Later ones
  /// come first, because wrappers start before what they wrap.
  package var dependencies: String? {
    guard !executables.isEmpty else { return nil }
    let names = executables.reversed().map { "\($0.path) (\($0.length.grouped) bytes)" }.enumerated(limit: 4)
    return inputs.map { "\($0); " }.joined()
      + "the versions of \(names), of the libraries in use, and of Eddy (\(EddyVersion.current))"
  }

  /// The member `reproducible` of `results.json`.
  package var json: JSONValue {
    var object: JSONObject = ["certain": .bool(isCertain)]
    object["reasons"] = .array(
      reasons.map { .object(["reason": .string($0.text), "count": .integer($0.count)]) })
    object["remarks"] = .array(remarks.map { .string($0) })
    object["executables"] = .object(
      JSONObject(executables.map { ($0.path, .integer($0.length)) }))
    return .object(object)
  }
}
