import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension ReportFileTests {
  @Suite(.long, .needsNamespaces) struct Long {
    @Test(arguments: ["--seed 1", "--seeds 1..2"])
    func `a report behind a link has the cause, also beside a pipe`(flags: String) throws {
      let project = try ProjectFolder(
        services:
          "app: {command: [sh, -c, '[ ! -e /data/f ] && touch /data/f && sleep 99'], volumes: ['data:/data']}"
      )
      let text: String = try project.shell(
        "ln -s out.xml link; eddy simulate --fault 'kill app 2..3' \(flags) --junit link --sarif /dev/stdout | cat"
      ).text
      expectEqual(text.ranges(of: "sarif-2.1.0.json").count, 1, "\(text)")
      try expectContains(project.text(of: "out.xml").lowercased(), "cause: ")
    }

    @Test func `a run that loses access to a program says so in its reports`() throws {
      let project = try ProjectFolder(services: "")
      try project.write("node", "#!/bin/sh\nexec \(project.url.path)/unreadable 1\n")
      try project.shell(
        """
        cp "$(type -P eddy)" .; cp /bin/sleep unreadable; chmod 111 unreadable; chmod 777 .
        $([ $UID != 0 ] || echo setpriv --reuid 4321 --regid 4321 --clear-groups) \\
          ./eddy simulate --bin ./node --junit out.xml --sarif out.sarif
        """)
      for name in ["out.xml", "out.sarif"] { try expectContains(project.text(of: name), "lost access") }
    }

    @Test func `a killed command leaves a report with an error`() throws {
      let project = try ProjectFolder(services: "app: {command: sleep infinity}")
      try project.shell(
        "mkfifo out; eddy test -w echo --time-limit 60 --junit out.xml > out 2>&1 & exec < out; grep -m1 ^Seed; kill -KILL $!; wait"
      )
      try expectContains(project.text(of: "out.xml"), "<error message=\"The command was stopped")
    }

    @Test func `a report behind a link in a mounted directory is no input`() throws {
      let project = try ProjectFolder(services: "app: {command: 'true', volumes: ['.:/app']}")
      let sweep = "eddy simulate --seeds 1..2 --findings f.jsonl --junit link"
      try expectContains(project.shell("ln -s out link; \(sweep) --jobs 1; \(sweep)").text, "resuming from")
    }
  }
}
