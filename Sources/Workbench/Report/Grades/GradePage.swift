import EddyHistory

/// The page of a submission: each run with its verdict, its points, the reason, and a link to the run's own page.
package struct GradePage {
  private let grade: Grade
  private let title: String

  /// - Parameter title: The plan's name.
  package init(_ grade: Grade, title: String) { (self.grade, self.title) = (grade, title) }

  package var html: String {
    PageShell(title: "\(grade.submission) · \(title)", stylesheet: Self.stylesheet).text { page in
      page.element("h1", text: grade.submission)
      page.element("p", ["class": "note"]) { page in
        page.text("\(title): ")
        page.element("b", text: "\(grade.points.shortest) of \(grade.possible.shortest) points")
      }
      for name in [grade].challenges {
        page.element("h2", text: name)
        page.element("table", ["class": "runs"]) { page in
          page.element("tbody") { page in
            for run in grade.runs where run.challenge == name { Self.row(run, &page) }
          }
        }
      }
    }
  }

  private static func row(_ run: Grade.Run, _ page: inout Markup) {
    let isPassed = run.problem == nil
    page.element("tr") { page in
      page.element("td", ["class": isPassed ? "pass" : "fail"], text: run.status)
      page.element("td", ["class": "number"]) { page in
        page.text("\((isPassed ? run.points : 0).fixed(2)) of \(run.points.fixed(2))")
      }
      page.element("td") { page in
        if let problem = run.problem { page.paragraphs(problem) }
        if let run = run.page {
          page.element("p") { $0.element("a", ["href": run], text: "report for this run") }
        }
        if run.seed == nil {
          page.element("pre", ["class": "quote"], text: run.figures.joined(separator: "\n"))
        } else {
          for text in run.figures { page.paragraphs(text) }
        }
        if !run.command.isEmpty { page.element("code", text: run.command) }
      }
    }
  }

  /// The page of all submissions, each with a link to its own.
  package static func overview(_ grades: [Grade], title: String) -> String {
    let challenges = grades.challenges
    return PageShell(title: title, stylesheet: stylesheet).text { page in
      page.element("h1", text: title)
      page.table(["submission", "points"] + challenges) { page in
        for grade in grades {
          page.element("tr") { page in
            page.element("td") { page in
              page.element(
                "a", ["href": "./\(grade.submission.percentEncoded)/grade.html"], text: grade.submission)
            }
            page.element("td", text: grade.score)
            for tally in challenges.map(grade.tally) {
              page.element("td", ["class": tally.isPassed ? "pass" : "fail"], text: tally.text)
            }
          }
        }
      }
    }
  }

  static let stylesheet =
    """
    *{box-sizing:border-box}body{margin:0;overflow-wrap:anywhere;font:16px/1.55 \(Theme.sans)}main{max-width:960px;margin:0 auto;padding:32px 24px 80px}\
    h1{font-size:34px;line-height:1.2;margin:0 0 6px}h2{font-size:20px;margin:32px 0 4px}p{margin:0 0 6px;white-space:pre-line}\
    .scroll{overflow-x:auto}table{border-collapse:collapse;width:100%;font-variant-numeric:tabular-nums}th,td{text-align:left;vertical-align:top;\
    padding:8px 20px 8px 0;border-bottom:1px solid}th{font-size:14px;font-weight:500}td{overflow-wrap:anywhere}\
    .pass,.fail{font-weight:600;white-space:nowrap}.number{white-space:nowrap}code{font:13px/1.5 \(Theme.mono);overflow-wrap:anywhere}\
    .scroll td,.scroll th{overflow-wrap:normal}\
    .quote{margin:0 0 6px;padding:8px 12px;border-radius:6px;font:13px/1.5 \(Theme.mono);white-space:pre-wrap;overflow-wrap:anywhere}\
    @media(max-width:600px){main{padding:20px 16px 56px}h1{font-size:27px}.runs tr{display:flex;flex-wrap:wrap}\
    .runs td{border:0;padding-bottom:0}.runs td:last-child{width:100%;padding:4px 0 12px;border-bottom:1px solid}}

    """
    + Theme.stylesheet {
      """
      body{background:\($0.paper);color:\($0.ink)}a{color:\($0.kinds[0])}th,.note,code{color:\($0.muted)}\
      .quote{background:\($0.panel)}\
      th,td,.runs td:last-child{border-color:\($0.line)}.fail{color:\($0.fail)}.pass{color:\($0.okText)}
      """
    }
}
