import EddyHistory
import EddyTiming
import EddyVerdicts

extension RegisterExplanation {
  /// The operations of the proof, with the places that the others have in a legal order without the offender.
  var timeline: RegisterTimeline {
    let others = proof.others
    var places: [Int: (number: Int, value: Int32)] = [:]
    var value = proof.initial
    for (place, member) in (proof.orderOfOthers ?? []).map({ others[$0] }).enumerated() {
      if !member.operation.changesNothing { value = member.operation.written }
      places[member.index] = (place + 1, value)
    }
    let bars = proof.members.map { member in
      let place = places[member.index]
      return bar(
        register.trace.operations[member.index], place: place?.number, value: place.map { text($0.value) })
    }
    // Operations that the proof does not need may have written before.
    let isFirst = !register.trace.operations[..<proof.members[0].index].contains { !$0.changesNothing }
    return RegisterTimeline(
      name: name, bars: bars, offender: proof.members.firstIndex(of: proof.offender) ?? 0, needed: needed,
      initialValue: isFirst ? text(proof.initial) : "?",
      omittedCount: register.trace.operations.count - bars.count)
  }

  private func bar(_ operation: RegisterOperation, place: Int?, value: String?) -> RegisterTimeline.Bar {
    let invocation = history[Int(operation.invocation)]
    let completion = operation.isDefinite ? history[Int(operation.completion)] : nil
    let label =
      switch operation.function {
      case .read: "r \(text(operation.expected))"
      case .write: "w \(text(operation.written))"
      case .cas: "\(text(operation.expected))→\(text(operation.written))"
      }
    var process = 0
    if case .client(let number) = invocation.process { process = number }
    var bar = RegisterTimeline.Bar(
      process: process, node: invocation.node, invocation: invocation.index, completion: completion?.index,
      start: invocation.time, end: completion?.time, label: label, place: place, value: value)
    bar.clientName = history.clientName(of: invocation.index)
    return bar
  }
}
