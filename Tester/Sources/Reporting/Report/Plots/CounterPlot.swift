import EddyHistory
import EddyTiming
import EddyWire

/// The range of possible values of a counter over time, with the values read.
///
/// Every add whose invocation has begun may count already, and every acknowledged one must count in the end. So at each
/// instant the sum is between the least and the greatest that adds can make of it, and the final reads must lie between
/// the sums in which unanswered adds count or do not. An earlier read may lag, as nodes have not heard of all adds yet.
struct CounterPlot {
  private struct Step {
    var seconds: Double
    var least, greatest, acknowledged: Double
  }

  private struct Read {
    var seconds: Double
    var value: Double
    var isFinal: Bool
    var isWrong: Bool
  }

  private var steps: [Step] = [Step(seconds: 0, least: 0, greatest: 0, acknowledged: 0)]
  private var reads: [Read] = []
  private let history: History

  /// Nil unless the history is that of a counter: adds of numbers, and reads of numbers.
  ///
  /// - Complexity: O(length of the history).
  init?(_ history: History) {
    self.history = history
    var step = steps[0]
    // The adds without an answer, and the sums of the negative and of the positive ones.
    var (open, wrongLow, wrongHigh) = ([Int: Double](), 0.0, 0.0)
    let isAdd = history.entryLabels.map { $0.function == "add" }
    let answers = history.entries(of: "read", .ok)
    // The first read tells a counter from a set.
    guard isAdd.contains(true), answers.first(where: { _ in true })?.number != nil else { return nil }
    for entry in history.entries(where: { $0.isClient && isAdd[$0.label] }) {
      guard let delta = (history.invocation(of: entry) ?? entry).number else { return nil }
      switch entry.kind {
      case .invoke:
        open[entry.index] = delta
        if delta < 0 { step.least += delta } else { step.greatest += delta }
      case .ok:
        if let start = history.invocation(of: entry) { open[start.index] = nil }
        step.acknowledged += delta
      case .fail:
        if let start = history.invocation(of: entry) { open[start.index] = nil }
        if delta < 0 { step.least -= delta } else { step.greatest -= delta }
      case .info: break
      }
      step.seconds = entry.time.inSeconds
      steps.append(step)
    }
    // Any order: a sum.
    for delta in open.values { if delta < 0 { wrongLow += delta } else { wrongHigh += delta } }
    let final = (step.acknowledged + wrongLow)...(step.acknowledged + wrongHigh)
    for entry in answers {
      guard let value = entry.number else { return nil }
      let isFinal = (history.invocation(of: entry) ?? entry).isFinal
      reads.append(
        Read(
          seconds: entry.time.inSeconds, value: value, isFinal: isFinal,
          isWrong: isFinal && !final.contains(value)))
    }
    guard steps.count > 1, !reads.isEmpty else { return nil }
  }

  var picture: Picture {
    let duration = max(reads.map(\.seconds).max() ?? 0, steps.last?.seconds ?? 0)
    let values = steps.flatMap { [$0.least, $0.greatest] } + reads.map(\.value)
    let (low, high) = (min(0, values.min() ?? 0), max(1, values.max() ?? 1))
    let step = PlotScale.roundStep((high - low) / 5)
    let range = (low / step).rounded(.down) * step...(high / step).rounded(.up) * step
    let frame = PlotFrame(
      title: "Counter: possible values and reads", unit: "value", duration: duration,
      value: PlotScale(kind: .linear, range: range), faults: history.faults)
    var marks: [PlotMarks] = [PlotMarks(style: "neutral"), PlotMarks(style: "counter-wrong", outcome: .fail)]
    for read in reads { marks[read.isWrong ? 1 : 0].add(frame.x(read.seconds), frame.y(read.value)) }
    let keys: [PlotFrame.Key] = [
      PlotFrame.Key("possible values") { $0.box("counter-range", -8, -7, 16, 14, radius: 2) },
      PlotFrame.Key("sum of acknowledged adds") { $0.path("counter-sum", "M-8 0H8") },
      marks[0].key("read"), marks[1].key("wrong final read"),
    ]
    return frame.picture("counter", keys: keys) { svg in
      svg.path("counter-range", area(frame, duration))
      svg.path("counter-sum", staircase(frame, duration, steps, \.acknowledged))
      for series in marks { series.draw(&svg) }
    }
  }

  private func area(_ frame: PlotFrame, _ duration: Double) -> String {
    let top = staircase(frame, duration, steps, \.greatest)
    var bottom = ""
    let steps = visible(steps, frame)
    for (index, step) in steps.enumerated().reversed() {
      let end = index + 1 < steps.count ? steps[index + 1].seconds : duration
      bottom +=
        "L\(px: frame.x(end)) \(px: frame.y(step.least))L\(px: frame.x(step.seconds)) \(px: frame.y(step.least))"
    }
    return top + bottom + "z"
  }

  private func staircase(
    _ frame: PlotFrame, _ duration: Double, _ steps: [Step], _ value: (Step) -> Double
  ) -> String {
    let steps = visible(steps, frame)
    var path = "M\(px: frame.x(0)) \(px: frame.y(value(steps[0])))"
    for step in steps.dropFirst() { path += "H\(px: frame.x(step.seconds))V\(px: frame.y(value(step)))" }
    return path + "H\(px: frame.x(duration))"
  }

  /// The last step of each half pixel, so that the path's length depends on the picture's width, not on the adds.
  private func visible(_ steps: [Step], _ frame: PlotFrame) -> [Step] {
    func column(_ step: Step) -> Double { (frame.x(step.seconds) * 2).rounded() }
    return steps.indices.filter { index in
      index == 0 || index == steps.count - 1 || column(steps[index]) != column(steps[index + 1])
    }.map { steps[$0] }
  }
}

extension Operation {
  /// The value as a number; nil if it is none, or so large that sums of it may not be finite.
  fileprivate var number: Double? {
    switch value?.decoded() {
    case .integer(let number)?: Double(number)
    case .double(let number)? where number.magnitude < 1e100: number
    default: nil
    }
  }
}
