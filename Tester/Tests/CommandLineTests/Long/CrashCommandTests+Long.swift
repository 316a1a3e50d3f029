import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension CrashCommandTests {
  @Suite(.long) struct Long {
    private static let promise = #"--after 'grep -q new notes || ! grep -q saved "$EDDY_OUTPUT"'"#

    private let test: CrashCommandTests

    init() throws { test = try CrashCommandTests() }

    private func replayCommand(in text: String) throws -> String {
      String(try require(text.firstMatch(of: /\nreplay: (.*)\n/), "\(text)").1)
    }

    @Test func onlyPOSIXLetsARenameOvertakeItsData() throws {
      try expectEqual(test.crash(CrashCommandTests.replacing).code, 0)
      let (code, text) = try test.crash(CrashCommandTests.replacing, "--disk-faults strict --junit junit.xml")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "It lost the write of 4 bytes at offset 0 of `notes`")
      expectContains(text, "| lost  write of tmp\n")
      expectLacks(text, "buffer")
      try expectContains(test.folder.text(of: "junit.xml"), "The crash destroyed")
      try expectContains(test.folder.text(of: "store/latest/index.html"), "lost  write of tmp")
      try expectEqual(test.folder.shell(replayCommand(in: text)).code, 1)
      try expectContains(test.folder.eddy("replay").text, "The replay matches the stored run.")
      try expectEqual(test.folder.eddy("check store/latest").code, 1)
      let untorn = try test.crash(CrashCommandTests.replacing, "--disk-faults strict --exclude-faults tear")
      expectEqual(untorn.code, 0, "\(untorn.text)")
      expectLacks(untorn.text, "warning")
    }

    @Test func aWriteAfterItsFsyncGetsTheAdviceToFlush() throws {
      let (code, text) = try test.crash(
        "exec 3> tmp; sync tmp; echo new >&3; mv tmp notes", "--disk-faults strict")
      expectEqual(code, 1, "\(text)")
      expectContains(text, "Cause: command did not fsync `notes`")
      expectContains(text, "flush the program's buffer first")
    }

    @Test(arguments: ["echo saved", "printf saved", "echo saved >&2"])
    func theCheckSeesWhatTheCommandHadPrinted(report: String) throws {
      let (code, text) = try test.crash(
        "echo new > tmp; sync tmp; mv tmp notes; \(report); sync .", Self.promise)
      expectEqual(code, 1, "\(text)")
      expectContains(
        text, "the rename of `tmp` to `notes`, which is durable only after an fsync of the directory")
      let fixed = try test.crash("\(CrashCommandTests.durable); \(report)", Self.promise)
      expectEqual(fixed.code, 0, "\(fixed.text)")
    }

    @Test(arguments: [
      ("echo more >> notes", 0), ("mv notes notes.bak; echo new > notes", 1),
      ("for text in a b; do echo $text > tmp; sync tmp; mv tmp notes; done", 0),
      ("cp notes tmp; mv tmp notes; sync .", 1), ("exec 3> tmp; mv tmp notes; echo new >&3", 1),
      ("seq 2000 | dd of=big conv=notrunc bs=4k", 2), ("rm link; ln -s big link", 1),
      ("echo x > .cache/c; echo more >> notes", 0),
    ])
    func theRuleForFiles(command: String, expected: Int32) throws {
      try test.folder.shell("seq 2000 -1 1 > big; ln -s notes link; mkdir .cache; echo c > .cache/c")
      let (code, text) = try test.crash(command, "--no-reruns")
      expectEqual(code, expected, "\(text)")
    }

    @Test func oneBugInManyFilesIsOneFinding() throws {
      try test.folder.shell("for name in a b c; do echo old > $name; done")
      let (_, text) = try test.crash("for name in a b c; do echo new > $name; done", "--no-reruns")
      expectContains(text, "Invalid: 1 distinct failure")
      expectEqual(text.ranges(of: "FAILED").count, 1, "\(text)")
    }

    @Test func aPrivateFileIsNotQuoted() throws {
      try test.folder.shell("echo hunter2-old > notes; chmod 600 notes")
      let (code, text) = try test.crash("echo > notes", "--no-reruns")
      expectEqual(code, 1, "\(text)")
      expectLacks(text, "hunter2")
    }

    @Test(arguments: [false, true]) func aLargeHomeIsOnTheDisk(dropsRoot: Bool) throws {
      let (code, text) = try test.folder.shell(
        #"""
        mkdir -p home/many home/.config/app work; touch home/many/{1..400}; seq 20000 > home/large
        echo old > home/.config/app/settings; cp "$(which eddy)" .; export HOME=$PWD/home; cd work
        if \#(dropsRoot) && [ $UID = 0 ]; then chown -R 4321:4321 ..; as="setpriv --reuid 4321 --regid 4321 --clear-groups"; fi
        $as ../eddy crash 'echo new > ~/.config/app/settings; touch ~/seen' --no-reruns \
          --after 'test -f ~/many/400 && test -s ~/large && test -s ~/.config/app/settings'
        """#)
      expectEqual(code, 1, "\(text)")
      expectContains(text, "settings: kill it")
      try expectEqual(test.folder.text(of: "home/.config/app/settings"), "old\n")
    }

    @Test func aCheckSeesTheTemporaryFilesOfItsOwnRun() throws {
      let marker = "/tmp/\(UUID())"
      let (code, text) = try test.crash(
        "touch \(marker); echo new > notes", "--no-reruns --after '! test -e \(marker) || test -s notes'")
      expectEqual(code, 1, "\(text)")
    }

    @Test func aSavedStateHasTheFilesOfItsReplay() throws {
      let command =
        "mkdir d; seq 3000 > d/a; ln d/a b; chmod 700 d; mv d e; ln -s e/a c; rm notes; truncate -s 9 b"
      let listing =
        "find . -path ./store -prune -o -printf \"%p %y %m %n %l\\n\" | sort; cat b e/a notes 2>&1 | cksum"
      try test.folder.write("check", "#!/bin/sh\n(\(listing)) | cksum\n")
      let faults = try test.crash(command, "--after ./check --disk-faults strict --list-faults").text
      let states: [Substring] = faults.matches(of: /\n\d+ +(on .*)/).map(\.1)
      expectGreater(states.count, 20, "\(faults)")
      var sums: Set<Substring> = []
      for fault in states {
        let text = try test.crash(command, "--after ./check --disk-faults strict --fault '\(fault)'").text
        sums.insert(try require(test.folder.log("command").last?.split(separator: "] ").last, "\(text)"))
      }
      try test.folder.write("sums", sums.joined(separator: "\n") + "\n")
      try test.folder.shell("mv sums /tmp/\(test.folder.url.lastPathComponent).sums")
      defer { _ = try? test.folder.shell("rm /tmp/\(test.folder.url.lastPathComponent).sums") }
      let (code, text) = try test.crash(
        command,
        "--after './check | grep -qFf /tmp/\(test.folder.url.lastPathComponent).sums' --disk-faults strict")
      expectEqual(code, 0, "\(text)")
    }

    @Test func aLimitedSweepSaysHowManyStatesRemain() throws {
      let (code, text) = try test.crash(CrashCommandTests.durable, "--seeds 1..2")
      expectEqual(code, 0, "\(text)")
      #expect(
        text.contains(/Checked 2 of \d+ crash states .* To check the rest, use --seeds 3\.\./), "\(text)")
    }

    @Test func aStateThatDoesNotExistIsUnknown() throws {
      let (code, text) = try test.crash(
        "echo new > notes", "--after true --fault 'on write#1: power-loss it, state 99'")
      expectEqual(code, 2, "\(text)")
      expectContains(text, "names a state that does not exist")
    }

    @Test func aFinalCommandChecksADriverThatAFaultHasKilledAtACall() throws {
      let project = try ProjectFolder(
        services: "client: {command: sleep infinity, volumes: [data:/data]}",
        commands: [
          "singleton_driver_a": "echo a > /data/a; echo b > /data/b", "eventually_check": "ls /data",
        ])
      let (code, text) = try project.simulate("--fault 'on write#1 of a: power-loss it for 0.01'")
      expectEqual(code, 0, "\(text)")
    }
  }
}
