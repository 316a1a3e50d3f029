/// The style sheets that only reports and diagrams with Raft states contain.
enum RaftStyle {
  /// The class of a log entry. Consecutive terms have different colors.
  static func ofTerm(_ term: Int) -> String { "term\(term.magnitude % UInt(Theme.light.kinds.count))" }

  /// For the logs and for the roles, in a page or in an SVG file.
  static let figures =
    """
    .raft-logs{font:12px \(Theme.sans)}.raft-logs .heading{font-size:14px;font-weight:600}\
    .raft-logs .name{font-weight:700}.raft-logs .index{font-size:11px}.raft-logs .entry{fill-opacity:.35}\
    .raft-logs .snapshot{stroke-dasharray:3 2;fill-opacity:.15}.raft-logs .absent rect{opacity:.45}

    """ + Theme.stylesheet(colors)

  static let page =
    figures + """
      svg.raft-logs{display:block}.first-failure .scroll{margin:10px 0 4px}\
      .raft-panel{font-size:14px;margin-bottom:8px}.raft-panel .toolbar{margin-bottom:4px}\
      .raft-panel .scroll{max-height:32vh;overflow:auto}.raft-panel .note{font-size:12px;padding:0}\
      .raft-change{white-space:nowrap;overflow:hidden;text-overflow:ellipsis}\
      .raft-panel~.split .diagram-canvas{height:max(360px,100vh - 460px)}\
      .raft-panel~.split .details{max-height:max(360px,100vh - 460px)}.account .quote{white-space:pre}

      """
    + Theme.stylesheet { theme in
      roles(theme).map { "#walk{--\($0.name):\($0.color)}.swatch.role-\($0.name){background:\($0.color)}" }
        .joined()
    }

  /// Blue and orange are left to the sides of a partition, which tint the same lines.
  private static func roles(_ theme: Theme) -> [(name: String, color: String)] {
    [("leader", theme.ok), ("candidate", theme.kinds[2]), ("follower", theme.client)]
  }

  private static func colors(_ theme: Theme) -> String {
    let terms = theme.kinds.enumerated().map { ".raft-logs .term\($0.offset){fill:\($0.element)}" }
    return """
      .raft-logs text,.raft-logs .commit,.lamport .role{fill:\(theme.ink)}.raft-logs .index{fill:\(theme.muted)}\
      .raft-logs .blamed{fill:\(theme.fail)}.raft-logs .entry{fill:\(theme.line);stroke:\(theme.muted)}
      """ + terms.joined() + roles(theme).map { ".role-\($0.name){fill:\($0.color)}" }.joined()
  }
}
