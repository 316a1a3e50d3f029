/// A diagram that is drawn.
struct DiagramPicture {
  let title: String
  let width: Double
  let height: Double
  /// The markup below the title.
  let content: String

  /// The picture as an SVG element. It contains the style sheet unless that is empty.
  func svg(stylesheet: String) -> String {
    Markup.svg("lamport", title: title, width: width, height: height, stylesheet: stylesheet) {
      $0.raw(content)
    }
  }
}
