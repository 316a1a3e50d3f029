import EddyHistory
import EddyVerdicts

extension Recording {
  /// The numbers of the injected faults that an example does not need, as reruns have shown.
  func faults(irrelevantTo example: Anomaly.Example) -> [Int] {
    guard let needed = example.relevantFaults else { return [] }
    var numbers: [Int] = []
    for (fault, number) in zip(history.faults, faultNumbers) {
      // No rerun can leave out the others.
      if fault.record.isInjected, !needed.contains(number) { numbers.append(number) }
    }
    return numbers
  }
}
