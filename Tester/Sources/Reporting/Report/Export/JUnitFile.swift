import EddyHistory

/// A file of JUnit's form, which most services for continuous integration show.
struct JUnitFile {
  struct Case {
    /// The raw value is the name of its element.
    enum Problem: String { case failure, error, skipped }

    var name: String
    var className: String
    var seconds = 0.0
    /// Nil if it has passed. The first line of the text is its message.
    var problem: (kind: Problem, text: String)?
    /// Replaces that message.
    var headline: String?
  }

  var name: String
  var suites: [(name: String, cases: [Case])]
  /// The lines of the `system-out` of each suite.
  var output: [[String]] = []

  var text: String {
    var xml = Markup()
    xml.raw("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n")
    xml.element("testsuites", ["name": name]) { xml in
      for (index, (name, cases)) in suites.enumerated() {
        func count(_ kind: Case.Problem) -> String { "\(cases.count { $0.problem?.kind == kind })" }
        xml.element(
          "testsuite",
          [
            "name": name, "tests": "\(cases.count)", "failures": count(.failure), "errors": count(.error),
            "time": cases.reduce(0) { $0 + $1.seconds }.fixed(3), "skipped": count(.skipped),
          ]
        ) { xml in
          for testCase in cases { Self.write(testCase, &xml) }
          guard output.indices.contains(index), !output[index].isEmpty else { return }
          xml.element("system-out", text: output[index].joined(separator: "\n"))
        }
      }
    }
    return xml.string + "\n"
  }

  private static func write(_ test: Case, _ xml: inout Markup) {
    xml.element("testcase", ["name": test.name, "classname": test.className, "time": test.seconds.fixed(3)]) {
      xml in
      guard let (kind, text) = test.problem else { return }
      xml.element(kind.rawValue, ["message": test.headline ?? text.headline], text: text)
    }
  }
}
