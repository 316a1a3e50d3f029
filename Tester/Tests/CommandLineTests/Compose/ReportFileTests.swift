import TesterSupport
import Testing

/// The files of `--junit` and `--sarif` say why a command has no verdict, wherever they are.
@Suite(.threaded) struct ReportFileTests {
  @Test(arguments: [("", "no client operations"), ("-w no-such-workload", "no-such-workload")])
  func `a check without a verdict writes its reason`(flags: String, reason: String) throws {
    let project = try ProjectFolder(services: "")
    try project.shell(
      """
      eddy simulate -w echo --operations 0 --junit old.xml --sarif old.sarif; ln -s old.xml link.xml
      eddy check store/latest --junit link.xml --sarif old.sarif \(flags)
      """)
    for name in ["old.xml", "old.sarif"] { try expectContains(project.text(of: name), reason) }
  }

  @Test func `a report does not share a new file with the findings`() throws {
    let project = try ProjectFolder(services: "")
    let text: String = try project.shell(
      "ln -s f link; eddy simulate -w echo --seeds 1 --findings f --junit link"
    ).text
    expectContains(text, "link is used twice")
  }
}
