/// A diagram that is drawn.
package struct DiagramPicture: Sendable {
  package let title: String
  package let width: Double
  package let height: Double
  /// The markup below the title.
  package let content: String

  /// The picture as an SVG element. It contains the style sheet unless that is empty.
  package func svg(stylesheet: String) -> String {
    Markup.svg("lamport", title: title, width: width, height: height, stylesheet: stylesheet) {
      $0.raw(content)
    }
  }
}
