import EddyHistory
import EddyVerdicts

/// Draws a cycle of transactions: each as a box with a cell per micro-operation, one below the other, with an
/// arrow from the micro-operation that precedes to the one that follows. The last arrow returns to the first box.
///
/// The picture is at most 900 px wide. A box that would be wider counts the micro-operations that no arrow touches.
struct CycleDrawing {
  private let cycle: TransactionCycle
  private let boxes: [Box]

  /// A micro-operation, or a count of some that are left out.
  private struct Cell {
    var text: String
    /// The index of the micro-operation; nil for a count.
    var step: Int?
    var x = 0.0

    var width: Double { textWidth(text, size: CycleDrawing.fontSize * 1.08) + 16 }
  }

  /// The geometry of a transaction.
  private struct Box {
    var top: Double
    var width: Double
    var cells: [Cell]

    /// The middle of a micro-operation's cell, or of the box.
    func middle(of step: Int?) -> Double {
      guard let step, let cell = cells.first(where: { $0.step == step }) else {
        return CycleDrawing.left + width / 2
      }
      return cell.x + cell.width / 2
    }
  }

  private static let left = 24.0
  private static let firstTop = 62.0
  private static let boxHeight = 58.0
  private static let gap = 62.0
  private static let cellHeight = 24.0
  private static let fontSize = 12.0
  private static let returnMargin = 26.0
  /// The right edge of the widest box and of the longest label.
  private static let right = 850.0

  init(_ cycle: TransactionCycle) {
    self.cycle = cycle
    let count = cycle.dependencies.count
    boxes = cycle.transactions.enumerated().map { number, transaction in
      let touched = [
        cycle.dependencies[number].steps.first, cycle.dependencies[(number + count - 1) % count].steps.second,
      ]
      var x = Self.left + 10
      let cells = Self.cells(transaction.steps, keeping: touched).map { cell in
        defer { x += cell.width + 6 }
        return Cell(text: cell.text, step: cell.step, x: x)
      }
      let heading = textWidth("\(transaction.name)  \(transaction.place)", size: Self.fontSize) + 24
      return Box(
        top: Self.firstTop + Double(number) * (Self.boxHeight + Self.gap),
        width: max(x + 4 - Self.left, heading, 160), cells: cells)
    }
  }

  /// A cell for each micro-operation if all fit, else for those to keep and for each run of others.
  private static func cells(_ steps: [String], keeping kept: [Int?]) -> [Cell] {
    let all = steps.enumerated().map { step, text in
      Cell(text: text.count <= 34 ? text : "\(text.prefix(15))…\(text.suffix(18))", step: step)
    }
    guard all.reduce(left + 14, { $0 + $1.width + 6 }) > right else { return all }
    var cells: [Cell] = []
    var omitted = 0
    for cell in all {
      if omitted > 0, !kept.contains(cell.step) { cells.removeLast() }
      omitted = kept.contains(cell.step) ? 0 : omitted + 1
      cells.append(omitted == 0 ? cell : Cell(text: "\(omitted) more"))
    }
    return cells
  }

  /// Where the last arrow goes up: to the right of all boxes and labels.
  private var returnX: Double {
    let labels = cycle.dependencies.indices.dropLast().map { label($0).right }
    return max(boxes.map { Self.left + $0.width }.max() ?? 0, labels.max() ?? 0) + Self.returnMargin
  }

  /// Where the arrow from a transaction begins.
  private func start(_ number: Int) -> (x: Double, y: Double) {
    (boxes[number].middle(of: cycle.dependencies[number].steps.first), boxes[number].top + Self.boxHeight)
  }

  /// Where the arrow from a transaction ends: at the next one, or at the first.
  private func end(_ number: Int) -> (x: Double, y: Double) {
    let box = boxes[(number + 1) % boxes.count]
    return (box.middle(of: cycle.dependencies[number].steps.second), box.top - 2)
  }

  /// The text and the place of an arrow's label: to the right of the arrow, as far as there is room.
  private func label(_ number: Int) -> (text: String, x: Double, y: Double, right: Double) {
    let (dependency, start, end) = (cycle.dependencies[number], start(number), end(number))
    let text = dependency.label.shortened(to: 100)
    let width = textWidth("\(dependency.relation)  \(text)", size: Self.fontSize)
    let isLast = number == boxes.count - 1
    var x = (isLast ? start.x : max(start.x, end.x)) + 12
    if x + width > Self.right {
      x = max(Self.left, isLast ? Self.right - width : min(start.x, end.x) - 12 - width)
    }
    return (text, x, isLast ? start.y + 42 : (start.y + end.y) / 2 + 4, x + width)
  }

  private var bottom: Double { (boxes.last?.top ?? 0) + Self.boxHeight }

  func picture(_ name: String) -> Picture {
    let title = "\(cycle.name): each transaction precedes the next"
    let width = max(returnX, label(boxes.count - 1).right, textWidth(title, size: 17)) + 24
    return Picture(name: name, title: title, width: width, height: bottom + 64) { svg in
      drawMarkers(&svg)
      for (number, box) in boxes.enumerated() { draw(cycle.transactions[number], box, &svg) }
      for number in cycle.dependencies.indices { drawDependency(number, &svg) }
    }
  }
}

// MARK: - Transactions

extension CycleDrawing {
  private func draw(_ transaction: TransactionCycle.Transaction, _ box: Box, _ svg: inout Markup) {
    svg.box("box", Self.left, box.top, box.width, Self.boxHeight, radius: 6)
    svg.element("text", ["x": "\(px: Self.left + 10)", "y": "\(px: box.top + 18)"]) { text in
      text.element("tspan", ["class": "name"], text: transaction.name)
      text.element("tspan", ["class": "place", "dx": "8"], text: transaction.place)
    }
    for cell in box.cells {
      let y = box.top + Self.boxHeight - Self.cellHeight - 7
      if cell.step != nil { svg.box("step", cell.x, y, cell.width, Self.cellHeight, radius: 4) }
      svg.label(cell.step == nil ? "place" : "mono", cell.x + 8, y + 16, cell.text)
    }
  }
}

// MARK: - Dependencies

extension CycleDrawing {
  private static let relations = ["ww", "wr", "rw", "process", "realtime"]

  private func drawMarkers(_ svg: inout Markup) {
    svg.element("defs") { defs in
      for relation in Self.relations {
        defs.element(
          "marker",
          [
            "id": "cycle-\(relation)", "viewBox": "0 0 8 8", "refX": "7", "refY": "4", "markerWidth": "7",
            "markerHeight": "7", "orient": "auto",
          ]
        ) { $0.path("\(relation) head", "M0 0L8 4L0 8z") }
      }
    }
  }

  /// The arrow from a transaction to the next one, with its label.
  private func drawDependency(_ number: Int, _ svg: inout Markup) {
    let dependency = cycle.dependencies[number]
    let (start, end) = (start(number), end(number))
    let isLast = number == boxes.count - 1
    let half = (start.y + end.y) / 2
    if isLast {
      let (down, up) = (start.y + 24, Self.firstTop - 16)
      draw(
        dependency,
        "M\(px: start.x) \(px: start.y)V\(px: down - 8)q0 8 8 8H\(px: returnX - 8)q8 0 8 -8V\(px: up + 8)q0 -8 -8 -8"
          + "H\(px: end.x + 8)q-8 0 -8 8V\(px: end.y)", &svg)
    } else {
      draw(
        dependency,
        "M\(px: start.x) \(px: start.y)C\(px: start.x) \(px: half) \(px: end.x) \(px: half) \(px: end.x) \(px: end.y)",
        &svg)
    }
    let label = label(number)
    svg.element("text", ["class": "halo", "x": "\(px: label.x)", "y": "\(px: label.y)"]) { text in
      text.element("tspan", ["class": "\(dependency.relation) name"], text: dependency.relation)
      text.element("tspan", ["dx": "6"], text: label.text)
    }
  }

  private func draw(_ dependency: TransactionCycle.Dependency, _ path: String, _ svg: inout Markup) {
    svg.element(
      "path",
      ["class": "\(dependency.relation) edge", "d": path, "marker-end": "url(#cycle-\(dependency.relation))"])
  }
}
