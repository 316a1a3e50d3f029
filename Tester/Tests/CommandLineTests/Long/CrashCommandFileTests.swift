import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

/// The files that `eddy crash` checks are those that the command would leave on the host.
@Suite(.threaded, .needsPtrace, .needsNamespaces) struct CrashCommandFileTests {
  @Suite(.long) struct Long {
    private let test: CrashCommandTests

    init() throws { test = try CrashCommandTests() }

    private func expect(_ expected: Int32, _ command: String, _ flags: String = "") throws -> String {
      let (code, text) = try test.crash(command, "--no-reruns \(flags)")
      expectEqual(code, expected, "\(text)")
      return text
    }

    @Test(arguments: ["", "os.write(os.open('log', os.O_CREAT | os.O_WRONLY), b'x')"])
    func writesThroughAMappingAreInTheStates(otherChange: String) throws {
      try test.folder.write(
        "flip.py",
        """
        import mmap, os
        \(otherChange)
        pages = mmap.mmap(os.open('pair', os.O_RDWR), 0)
        pages[0] = pages[4096] = ord('b')
        pages.flush()
        """)
      try test.folder.shell("head -c 8192 /dev/zero > pair")
      _ = try expect(1, "python3 flip.py", #"--after 'test $(tr -cd b < pair | wc -c) != 1'"#)
    }

    @Test(arguments: [
      ("touch stamp; cp notes built", 1), ("cp notes built; touch stamp", 1),
      ("cp notes built; sync built .; touch stamp", 0),
    ])
    func aCheckSeesTheTimesOfFiles(command: String, expected: Int32) throws {
      try test.folder.shell("echo stale > built; touch -d 2001-01-01 stamp; touch -d 2002-01-01 notes")
      _ = try expect(expected, command, "--after 'test notes -nt stamp || cmp notes built'")
    }

    @Test func aChangeOfPermissionsIsAStep() throws {
      let text = try expect(
        1, "chmod 600 notes; chmod 644 notes", #"--after 'test $(stat -c %a notes) = 644'"#)
      expectContains(text, "on chmod#1 of notes: kill it")
    }

    @Test func workAfterTheExitIsNotSkipped() throws {
      let command = "\(CrashCommandTests.durable); (sleep 1; echo late > notes) > /dev/null 2>&1 &"
      try expectContains(expect(2, command), "after it has exited")
      _ = try expect(1, "\(command) sleep 60")
      _ = try expect(2, "\(CrashCommandTests.durable); (sleep 1; rm notes) > /dev/null 2>&1 &")
      _ = try expect(0, "sleep 99 > /dev/null 2>&1 & \(CrashCommandTests.durable)")
    }

    @Test func hardLinksStayOneFile() throws {
      try test.folder.shell("ln notes other")
      _ = try expect(1, "echo new > notes", "--after 'test -s other'")
      try test.folder.shell("mkdir a b; echo old > a/f; ln a/f b/f")
      _ = try expect(1, "echo new > a/f", "--after 'test -s b/f'")
    }

    @Test func theResultsDoNotNameUntouchedDirectories() throws {
      try test.folder.shell("mkdir unrelated; touch unrelated/{1..400}")
      _ = try expect(1, "echo new > notes")
      try expectLacks(test.folder.shell("find store/").text, "unrelated")
    }

    @Test(arguments: ["$(mktemp)", "$HOME/tmp"])
    func aRenameWithinAFileSystemSucceeds(temporary: String) throws {
      let (code, text) = try test.folder.shell(
        #"""
        mkdir home work; export HOME=$PWD/home; mv notes work; cd work; unset TMPDIR
        [ $(stat -c %d /tmp) = $(stat -c %d .) ] || export TMPDIR=$HOME
        eddy crash 't=\#(temporary); echo new > $t; mv $t notes' --no-reruns || exit 9
        eddy crash 't=\#(temporary); echo new > $t; mv $t notes' --no-reruns --disk-faults strict
        """#)
      expectEqual(code, 1, "\(text)")
    }

    @Test func aFileInAPrivateDirectoryIsNotQuoted() throws {
      try test.folder.shell("mkdir -p -m 700 keys; mkdir keys/sub; echo hunter2 > keys/sub/a")
      try expectLacks(expect(1, "echo > keys/sub/a"), "hunter2")
    }

    @Test func aNameThatEddyCannotFollowIsUnknown() throws {
      try test.folder.shell(#"touch $'\xff' $'\xc3\xa9' $'e\xcc\x81'"#)
      try test.folder.shell(#"mv $'\xc3\xa9' plain"#)
      _ = try expect(0, CrashCommandTests.durable, "--after 'test -s notes'")
      for name in [#"\\377"#, #"\\303\\251"#] {
        let text = try expect(2, #"echo > $(printf \#(name)); \#(CrashCommandTests.durable)"#)
        expectContains(text, "Eddy cannot follow")
      }
    }

    @Test func aCheckDrawsNewRandomNumbers() throws {
      _ = try expect(0, "head -c 8 /dev/urandom > id", "--after '! head -c 8 /dev/urandom | cmp -s - id'")
    }

    @Test func theProcessOfAStaleLockIsGone() throws {
      let check = #"--after '! test -s lock || ! kill -0 $(cat lock) 2> /dev/null'"#
      _ = try expect(0, "echo $$ > lock; echo new > notes; rm lock", check)
    }

    @Test(arguments: [
      (": > notes; echo new >> notes", 1, "destroyed"),
      ("echo new > notes; sleep 100000", 2, "did not exit within an hour"),
      (
        #"python3 -c "import os; os.write(os.open(\"notes\", 513), b\"\")"; echo new >> notes"#, 1,
        "destroyed"
      ),
      ("seq 3 | dd of=long conv=notrunc; truncate -s 6 long", 2, "partly overwritten"),
    ])
    func unusualCommands(command: String, expected: Int32, message: String) throws {
      try test.folder.shell("seq 5 20 > long")
      try expectContains(expect(expected, command, "--exclude-faults power-loss"), message)
    }
  }
}
