package import EddyTiming

/// What a diagram shows beside messages, operations, faults and log lines, such as the syncs of disks.
package protocol DiagramLayer {
  /// The times that need a row.
  var times: [Instant] { get }
  /// The pixels that the layer's labels need: before the margin of the first lane, and after the last lane.
  var room: (left: Double, right: Double) { get }
  var legend: [DiagramLegend.Entry] { get }
  /// A figure below the lanes; nil for none.
  var footer: DiagramFooter? { get }

  /// Draws what lies below the messages.
  func drawBelow(_ layout: DiagramLayout, _ svg: inout Markup)
  /// Draws what lies above them. These labels are placed before all others.
  func drawAbove(_ layout: DiagramLayout, _ svg: inout Markup, _ labels: inout LabelPlacer)
}

extension DiagramLayer {
  package var times: [Instant] { [] }
  package var room: (left: Double, right: Double) { (0, 0) }
  package var footer: DiagramFooter? { nil }
  package func drawBelow(_ layout: DiagramLayout, _ svg: inout Markup) {}
  package func drawAbove(_ layout: DiagramLayout, _ svg: inout Markup, _ labels: inout LabelPlacer) {}
}

/// A figure with its class in the style sheet, and its size in pixels.
package typealias DiagramFooter = (style: String, width: Double, height: Double, draw: (inout Markup) -> Void)
