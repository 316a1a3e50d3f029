import TesterSupport
import Testing

@testable import CommandLineTests

extension ReplayCommandTests {
  @Suite(.long) struct Long {
    private let suite = ReplayCommandTests()

    private func makeRun(_ flags: String = "") throws -> ProjectFolder {
      let project = try ProjectFolder(
        services: """
          app:
            command: [sh, /p/script]
            environment: [MARK]
            volumes: ['./p:/p:ro', 'data:/data']
            healthcheck: {test: 'true', interval: 1s}
          """
      )
      try project.write(
        "p/script",
        """
        [ -e /data/mark ] && exit 1
        echo $MARK > /data/mark; truncate -s 1G /data/sparse; head -c 2000000 /dev/urandom > /data/large
        sleep 9
        """)
      let (code, text) = try project.shell(
        "MARK=first eddy simulate compose.yaml --fault 'kill app 2..3' \(flags)")
      try requireEqual(code, 1, "\(text)")
      return project
    }

    @Test func `each run keeps its own volumes, also with --quiet`() throws {
      let project = try makeRun("--quiet --store first")
      try project.shell("MARK=second eddy simulate compose.yaml --fault 'kill app 2..3'")
      try expectEqual(project.text(of: "first/latest/node-data/app/volumes/data/mark"), "first\n")
      try expectEqual(project.text(of: "store/latest/node-data/app/volumes/data/mark"), "second\n")
      let files = try project.shell("cd store/latest/node-data; find . ! -type d | sort; du -sm . | cut -f1")
        .text
      expectPrefix(files, ["large", "mark", "sparse"].map { "./app/volumes/data/\($0)\n" }.joined())
      try expectLess(require(Int(files.split(separator: "\n").last ?? "")), 10)
    }

    @Test func `a file beyond the size limit is reported`() throws {
      let project = try makeRun()
      let text = try project.eddy("simulate compose.yaml --fault 'kill app 2..3' --keep-data 1").text
      expectContains(text, "1 data file did not fit into the limit of --keep-data: app/volumes/data/large")
      try expectEqual(project.shell("ls store/latest/node-data/app/volumes/data").text, "mark\nsparse\n")
    }

    @Test func `a replay from another directory matches, without reruns, and leaves the run as it is`()
      throws
    {
      let project = try makeRun()
      let (code, text) = try project.shell(
        """
        run=$(readlink -f store/latest); cp -a $run before; mkdir other; cd other
        MARK=first eddy replay $run; code=$?; diff -r ../before $run && exit $code
        """)
      expectEqual(code, 1, "\(text)")
      expectContains(text, "The replay matches the stored run.\nInvalid: ")
      expectLacks(text, "differs:")
      expectLacks(text, "Rerunning")
      expectContains(text, "The failure disappears in a rerun without faults (")
      #expect(text.contains(/[Cc]ause: .*fault 0/), "\(text)")
    }

    @Test func `a copy of the project is replayed where it is, and the differences are listed`() throws {
      let project = try makeRun()
      let (code, text) = try project.shell(
        "mkdir copy; cp -a compose.yaml p store copy; echo 'sleep 99' > copy/p/script; MARK=other eddy replay copy/store/latest"
      )
      expectEqual(code, 0, "\(text)")
      expectContains(text, "does NOT match")
      expectContains(text, "differs: the file ./p/script has changed")
      expectContains(text, "differs: the environment variable MARK has changed")
      try expectLacks(project.text(of: "copy/store/latest/replay.json"), "first")
    }

    @Test func `a replay reports a changed log, and does not keep added commands`() throws {
      let project = try makeRun()
      for word in ["one", "two"] {
        let text = try project.eddy("replay --exec '1:app:echo \(word)'").text
        expectEqual(text.matches(of: /\[exec\] (one|two)/).map { String($0.1) }, [word], "\(text)")
      }
      let text = try project.shell("sed -i '2i echo added' p/script; eddy replay").text
      expectContains(text, "but its log differs from -1.000 s on")
    }

    @Test func `a run without its project asks for the directory`() throws {
      let project = try makeRun()
      let missing = try project.shell("mkdir moved; mv compose.yaml p moved; eddy replay")
      expectEqual(missing.code, 254, "\(missing.text)")
      expectContains(missing.text, "--directory")
      let found = try project.shell("MARK=first eddy replay --directory moved")
      expectEqual(found.code, 1, "\(found.text)")
      expectContains(found.text, "The replay matches")
    }

    @Test func `another version is listed, and a run of an earlier version is compared by its history`()
      throws
    {
      let project = try makeRun()
      let version = try project.shell(
        #"sed -i 's/"version": "[^"]*"/"version": "0.0.1"/' store/latest/replay.json; eddy replay --quiet"#)
      expectContains(version.text, "and was 0.0.1")
      let old = try project.shell("rm store/latest/replay.json; eddy replay")
      expectContains(old.text, "The replay matches")
      let changed = try project.shell("rm store/latest/replay.json; echo 'exit 3' > p/script; eddy replay")
      expectContains(changed.text, "does NOT match")
    }

    @Test func `a failure that disappears under another version still gets a warning`() throws {
      let project = try makeRun()
      try project.shell(#"sed -i 's/"version": "[^"]*"/"version": "0.0.1"/' store/latest/replay.json"#)
      let text = try project.shell("echo 'sleep 99' > p/script; eddy replay").text
      expectContains(text, "The stored failure did not occur")
      expectContains(text, "warning: the replay does NOT match")
    }

    @Test func `shrinking prints each smaller command`() throws {
      let text = try makeRun().eddy(
        "simulate compose.yaml --fault 'kill app 2..3; pause app 0.5..1' --shrink --quiet"
      ).text
      let commands = text.split(separator: "\n").filter { $0.hasPrefix("smaller: eddy simulate") }
      let last = try require(commands.last, "\(text)").dropFirst("smaller: ".count)
      expectContains(text, "\nreplay: \(last)\n")
    }

    @Test func `a sweep's report links each failure to a stored run`() throws {
      let project = try ProjectFolder(
        services: "client: {command: sleep infinity}",
        commands: [
          "singleton_driver_coin":
            "if (( $(od -An -N1 -tu1 /dev/urandom) % 2 )); then always odd false; else always even false; fi"
        ])
      let (code, text) = try project.simulate("--seeds 1..8")
      try requireEqual(code, 1, "\(text)")
      let links = try project.shell("cat store/sweeps/*.html").text.matches(of: /href="(\.\.\/[^"]*)"/).map(
        \.1)
      let reports = try links.map { try project.text(of: "store/sweeps/\($0)") }
      expectEqual(reports.count, 2)
      for (report, name) in zip(reports, ["even", "odd"]) {
        expectContains(report, "&quot;\(name)&quot; was false")
      }
    }

    @Test(arguments: [""])
    func `the built-in nodes are replayed, but cannot be debugged`(flags: String) throws {
      try suite.`the built-in nodes are replayed, but cannot be debugged`(flags: flags)
    }
  }
}
