import EddyHistory
import EddyVerdicts

extension Recording {
  /// The numbers of the injected faults that an example does not need, according to its explanation.
  func faults(irrelevantTo example: Anomaly.Example) -> [Int] {
    guard let needed = example.neededFaults else { return [] }
    var numbers: [Int] = []
    for (fault, number) in zip(history.faults, faultNumbers) {
      // No rerun can leave out the others.
      if fault.record.isInjected, !needed.contains(number) { numbers.append(number) }
    }
    return numbers
  }
}

extension Anomaly.Example {
  /// The numbers of the faults that it needs; nil if they are not known.
  fileprivate var neededFaults: [Int]? {
    if circumstances.contains(where: { $0.hasPrefix("This failure also occurs without ") }) { return [] }
    let text: String = circumstances.joined(separator: "\n").withoutQuotedLines
    let isKnown: Bool = cause.map { $0.isConfirmed && !$0.faults.isEmpty } ?? blamesFaults
    guard isKnown, !text.contains("neither confirmed nor ruled out") else { return nil }
    let prefix: String = "#fault-"
    let targets: [String] = ReferenceText(text).parts.compactMap(\.target)
    let named: [Int] = targets.compactMap { $0.hasPrefix(prefix) ? Int($0.dropFirst(prefix.count)) : nil }
    let all: [Int] = named + (cause?.faults ?? [])
    return all.isEmpty ? nil : all
  }
}
