import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts

/// Plots of operations over time: latencies, their quantiles, and the rate.
struct OperationPlots {
  /// A completed operation.
  private struct Point {
    /// The time of its invocation.
    var seconds: Double
    /// Its latency.
    var milliseconds: Double
    var function: Int
    var outcome: OutcomeStyle
  }

  private let history: History
  private let legalAnswers: LegalAnswers
  private let functions: [String]
  /// By label of the history's entries: the index of its function.
  private let functionOfLabel: [Int]
  private let duration: Double
  private let faults: [FaultInterval]
  private let scale: PlotScale
  private let hasLatency: Bool

  /// The outcomes, in the order of drawing and stacking.
  private static let outcomes: [OutcomeStyle] = [.ok, .legal, .info, .fail]
  /// The approximate number of windows of a plot.
  private static let windows = 50.0

  /// - Complexity: O(length of the history), as for each plot. No plot keeps a record of every operation.
  init(_ history: History) {
    self.history = history
    legalAnswers = LegalAnswers(history)
    let labels = history.entryLabels
    var (isCompleted, end) = (labels.map { _ in false }, Instant?.none)
    for index in history.indices {
      let entry = history.outline(of: index)
      guard entry.isClient, entry.kind != .invoke else { continue }
      isCompleted[entry.label] = true
      end = max(end ?? entry.time, entry.time)
    }
    let functions = Set(labels.indices.filter { isCompleted[$0] }.map { labels[$0].function }).sorted()
    functionOfLabel = labels.map { label in functions.firstIndex(of: label.function) ?? -1 }
    self.functions = functions
    faults = history.faults
    duration = end?.inSeconds ?? 1
    var latencies: [Double] = []
    for span in history.spans {
      if let end = span.end { latencies.append((end - span.start).milliseconds) }
    }
    scale = .fitting(latencies)
    hasLatency = latencies.contains { $0 > 0 }
  }

  private func forEachPoint(_ body: (Point) -> Void) {
    for span in history.spans {
      guard let end = span.end else { continue }
      body(
        Point(
          seconds: span.start.inSeconds, milliseconds: (end - span.start).milliseconds,
          function: functionOfLabel[span.label], outcome: OutcomeStyle(span, legalAnswers)))
    }
  }

  /// All plots; only the rate if all latencies are zero, as between clients and nodes in virtual time.
  var all: [Picture] { hasLatency ? [latencies, quantiles, rate] : [rate] }

  private func frame(_ title: String, _ unit: String, _ value: PlotScale) -> PlotFrame {
    PlotFrame(title: title, unit: unit, duration: duration, value: value, faults: faults)
  }

  /// The style class of a function's colour.
  private func style(_ function: Int) -> String { "f\(function % Theme.kindCount)" }
}

// MARK: - Latencies

extension OperationPlots {
  /// Every operation as a point whose colour is the function and whose shape is the outcome.
  private var latencies: Picture {
    let frame = frame("Latency of each operation", "ms", scale)
    // The marks of a long history overlap, so a coarser grid looks the same.
    let step: Double = history.count > 100_000 ? 2 : 0.5
    var marks: [[PlotMarks]] = Self.outcomes.map { outcome in
      functions.indices.map { PlotMarks(style: style($0), outcome: outcome) }
    }
    forEachPoint { point in
      let outcome: Int = Self.outcomes.firstIndex(of: point.outcome) ?? 0
      marks[outcome][point.function].add(frame.x(point.seconds), frame.y(point.milliseconds), step: step)
    }
    var keys: [PlotFrame.Key] = functions.indices.map { marks[0][$0].key(functions[$0]) }
    for (outcome, row) in zip(Self.outcomes, marks).dropFirst() where !row.allSatisfy(\.path.isEmpty) {
      keys.append(PlotMarks(style: "neutral", outcome: outcome).key(outcome.name))
    }
    return frame.picture("latency-raw", keys: keys) { svg in
      for series in marks.joined() { series.draw(&svg) }
    }
  }
}

// MARK: - Quantiles and rate

extension OperationPlots {
  /// The length of a window, in seconds.
  private var window: Double { PlotScale.roundStep(max(duration / Self.windows, 0.001)) }

  private var windowCount: Int { Int((duration / window).rounded(.down)) + 1 }

  private func windowIndex(at seconds: Double, _ count: Int, _ window: Double) -> Int {
    min(count - 1, max(0, Int(seconds / window)))
  }

  /// By function: the quantiles of the latencies in each window; nil for a window without operations.
  private var quantilesByWindow: [[Quantiles<Double>?]] {
    let (count, window) = (windowCount, window)
    var latencies = functions.map { _ in Array(repeating: [Double](), count: count) }
    forEachPoint {
      latencies[$0.function][windowIndex(at: $0.seconds, count, window)].append($0.milliseconds)
    }
    return latencies.map { windows in windows.map { Quantiles($0) } }
  }

  private var quantiles: Picture {
    let frame = frame(
      "Latency quantiles per \(Duration.nanoseconds(Int(window * 1e9)).short)", "ms", scale)
    let names = ["median", "95 %", "99 %", "maximum"]
    let keys: [PlotFrame.Key] =
      functions.indices.map { PlotFrame.Key(functions[$0], line(style($0), 0, "M-8 0H8")) }
      + names.indices.map { PlotFrame.Key(names[$0], line("neutral", $0, "M-8 0H8")) }
    return frame.picture("latency-quantiles", keys: keys) { svg in
      for (function, windows) in quantilesByWindow.enumerated() {
        let curves: [(Quantiles<Double>) -> Double] = [\.median, \.p95, \.p99, \.maximum]
        for (number, curve) in curves.enumerated() {
          var path = ""
          var isBroken = true
          for (index, quantiles) in windows.enumerated() {
            // A window without operations interrupts the line; a single window is a dot.
            defer { isBroken = quantiles == nil }
            guard let quantiles else { continue }
            let x = min(Double(index) * window + window / 2, duration)
            path +=
              "\(isBroken ? "M" : "L")\(px: frame.x(x)) \(px: frame.y(curve(quantiles)))\(isBroken ? "h0" : "")"
          }
          line(style(function), number, path)(&svg)
        }
      }
    }
  }

  private func line(_ style: String, _ quantile: Int, _ path: String) -> (inout Markup) -> Void {
    { svg in svg.element("g", ["class": "line \(style)"]) { $0.path("q\(quantile)", path) } }
  }

  /// Completions per second, stacked by outcome.
  private var rate: Picture {
    let (count, window) = (windowCount, window)
    var counts = Array(repeating: Self.outcomes.map { _ in 0 }, count: count)
    forEachPoint { point in
      let index = windowIndex(at: point.seconds + point.milliseconds / 1000, count, window)
      counts[index][Self.outcomes.firstIndex(of: point.outcome) ?? 0] += 1
    }
    let highest = counts.map { $0.reduce(0, +) }.max() ?? 0
    let frame = frame("Operations completed per second", "1/s", .linear(upTo: Double(highest) / window))
    let used = Self.outcomes.indices.filter { outcome in counts.contains { $0[outcome] > 0 } }
    let keys: [PlotFrame.Key] = used.map { Self.outcomes[$0] }.map { outcome in
      PlotFrame.Key(outcome.name) { $0.box("area \(outcome.rawValue)", -8, -7, 16, 14, radius: 2) }
    }
    return frame.picture("rate", keys: keys) { svg in
      for outcome in used {
        var path = ""
        for (index, count) in counts.enumerated() where count[outcome] > 0 {
          let below = count[..<outcome].reduce(0, +)
          let (top, bottom) = (
            frame.y(Double(below + count[outcome]) / window), frame.y(Double(below) / window)
          )
          // The last bar keeps its full width even if the run ended within the window.
          let end = Double(index + 1) * window
          path +=
            "M\(px: frame.x(Double(index) * window)) \(px: bottom)V\(px: top)H\(px: frame.x(end))V\(px: bottom)z"
        }
        svg.path("area \(Self.outcomes[outcome].rawValue)", path)
      }
    }
  }
}
