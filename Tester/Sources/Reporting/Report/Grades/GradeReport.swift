import EddyHistory

/// The page of a submission: each run with its verdict, its points, the reason, and a link to the run's own page.
package struct GradeReport {
  private let grade: Grade
  private let title: String

  /// - Parameter title: The plan's name.
  package init(_ grade: Grade, title: String) { (self.grade, self.title) = (grade, title) }

  package var html: String {
    ReportShell(title: "\(grade.submission) · \(title)", stylesheet: Stylesheet.grade).text { page in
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
        if run.seed == nil, !run.figures.isEmpty {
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
    return ReportShell(title: title, stylesheet: Stylesheet.grade).text { page in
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
}
